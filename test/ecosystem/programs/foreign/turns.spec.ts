/** Processes in TypeScript, Java and Python take turns on one lock: with the real Curator and the real kazoo. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import {
  Barrier,
  Counter,
  DoubleBarrier,
  Election,
  type Grant,
  Group,
  Mutex,
  PriorityQueue,
  Queue,
  ReadWriteLock,
  Semaphore,
} from '@corral/recipes';
import type { ServerKind } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { ControlledServer } from './support/controlled-server.js';
import { Dialogue } from './support/dialogue.js';
import { compileJava, javaCommand } from './support/java.js';
import { FOREIGN_DIRECTORY, needsCurator, needsJavaCompiler, needsKazoo, PYTHON } from './support/tools.js';

const TIMEOUT_MS = 60_000;
const TURN_COUNT = 20;

type Run = (action: (grant: Grant) => Promise<void>) => Promise<void>;

/** What takes part in Curator's recipe of this name. */
const RECIPES: Readonly<Record<string, (client: Client, path: string) => Run>> = {
  mutex: (client, path) => (action) => new Mutex(client, path).run(action),
  'write-lock': (client, path) => (action) => new ReadWriteLock(client, path).write.run(action),
  semaphore: (client, path) => (action) => new Semaphore(client, path, { permits: 1 }).run(action),
  'leader-latch': (client, path) => (action) => new Election(client, path).run(action),
  'leader-selector': (client, path) => (action) =>
    new Election(client, path, { layout: 'leader-selector' }).run(action),
};

const requirements = [needsApache, needsCorral, needsJavaCompiler, needsCurator, needsKazoo];

describeWith('taking turns with Curator and kazoo', requirements, () => {
  let classes = '';

  beforeAll(() => {
    classes = compileJava(['turns']);
  }, TIMEOUT_MS);

  describe.each(['corral', 'apache'] satisfies ServerKind[])('on %s', (kind) => {
    let server: ControlledServer;
    let client: Client;
    let java: Dialogue;
    let python: Dialogue;

    beforeAll(async () => {
      server = await ControlledServer.start(kind);
      client = await Client.connect(server.address);
      java = new Dialogue(javaCommand(classes, 'TurnsProgram', [server.address], TIMEOUT_MS));
      const script = `${FOREIGN_DIRECTORY}/kazoo/take_turns.py`;
      python = new Dialogue({ command: PYTHON, arguments: [script, server.address], timeoutMs: TIMEOUT_MS });
    }, TIMEOUT_MS);

    afterAll(async () => {
      await Promise.all([java.end(), python.end(), client.close()]);
      await server.close();
    }, TIMEOUT_MS);

    it.each(Object.keys(RECIPES))(
      '%s: no step is lost',
      async (recipe) => {
        const path = `/turns/${recipe}`;
        const others = recipe === 'mutex' ? [java, python] : [java];
        await client.create('/count', '0').catch(() => client.set('/count', '0'));
        const run = RECIPES[recipe]!(client, path);
        const turns = others.map((other) => other.ask(`${recipe} ${path} ${TURN_COUNT}`, `done ${recipe}`));
        for (let turn = 0; turn < TURN_COUNT; turn += 1) {
          await run(async () => {
            const count = Number((await client.get('/count')).data.toString());
            await client.set('/count', `${count + 1}`);
          });
        }
        await Promise.all(turns);
        expect((await client.get('/count')).data.toString()).toBe(`${TURN_COUNT * (others.length + 1)}`);
      },
      TIMEOUT_MS,
    );

    it.each(['atomic-long', 'shared-count'] as const)(
      '%s: a counter has the steps of both',
      async (layout) => {
        const path = `/turns/${layout}`;
        const counter = new Counter(client, path, { layout });
        const counted = java.ask(`${layout} ${path} ${TURN_COUNT}`, `done ${layout}`);
        for (let turn = 0; turn < TURN_COUNT; turn += 1) await counter.add();
        await counted;
        expect(await counter.get()).toBe(2 * TURN_COUNT);
      },
      TIMEOUT_MS,
    );

    it(
      'a group: members in Java and TypeScript see each other',
      async () => {
        const group = new Group(client, '/turns/group');
        const left = java.ask('group /turns/group 1', 'done group');
        const member = await group.join('typescript', '1');
        for await (const members of group.watch()) if (members.get('java')?.toString() === '1') break;
        await member.set('2');
        await left;
        for await (const members of group.watch()) if (!members.has('java')) break;
        await member.close();
      },
      TIMEOUT_MS,
    );

    it(
      'a queue: messages go to Python and back, each once',
      async () => {
        const queue = new Queue(client, '/turns/queue');
        const back = new PriorityQueue(client, '/turns/queue-back');
        const moved = python.ask(`queue /turns/queue ${TURN_COUNT}`, 'done queue');
        const sent = Array.from({ length: TURN_COUNT }, (_, at) => `message ${at}`);
        for (const text of sent) await queue.put(text);
        const received: string[] = [];
        while (received.length < TURN_COUNT) {
          const message = await back.take();
          received.push(message.data.toString());
          await message.acknowledge();
        }
        await moved;
        expect([received, await queue.size(), await back.size()]).toEqual([sent, 0, 0]);
      },
      TIMEOUT_MS,
    );

    it(
      'barriers: a process in Java waits for one in TypeScript',
      async () => {
        const barrier = new Barrier(client, '/turns/barrier');
        await barrier.set();
        const passed = java.ask('barrier /turns/barrier 1', 'done barrier');
        await barrier.remove();
        await passed;
        const both = new DoubleBarrier(client, '/turns/double-barrier', 2);
        for (let round = 0; round < 2; round += 1) {
          const left = java.ask('double-barrier /turns/double-barrier 1', 'done double-barrier');
          await both.enter();
          await both.leave();
          // Curator's leave waits for any member's znode, even one of the next round.
          await left;
        }
      },
      TIMEOUT_MS,
    );
  });
});
