import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { ShardGroup } from '@corral/sharding';
import { until } from '../../../harness/until.js';
import type { RunningProgram } from '../../../harness/index.js';
import { scenario } from '../support/scenario.js';

const ROOMS = ['lobby', 'kitchen', 'garden', 'attic', 'cellar', 'garage'];
const MEMBERS = 2;

/** A participant in a chat room, who listens through any server. */
class Member {
  readonly heard: string[] = [];
  hasLeft = false;

  constructor(
    private readonly room: string,
    private readonly anyServer: () => string,
  ) {
    void this.#listen();
  }

  async #listen(): Promise<void> {
    while (!this.hasLeft) {
      try {
        const { body, ok } = await fetch(`http://${this.anyServer()}/${this.room}`);
        if (ok)
          for await (const text of body!.pipeThrough(new TextDecoderStream()))
            this.heard.push(...text.trim().split('\n'));
      } catch {
        // The server has died.
      }
      await delay(10);
    }
  }
}

scenario('a chat', 'chat/server', (stage) => {
  it('keeps the members of a room together when servers stop, die and are added', async () => {
    await new ShardGroup(stage.client, 'rooms').create({ shards: 12 });
    const servers: RunningProgram[] = [];
    const start = async (): Promise<void> => {
      const server = stage.start();
      await until(
        'a server',
        () => Promise.resolve(server.lines),
        ({ length }) => length > 0,
      );
      servers.push(server);
    };
    const anyServer = (): string => servers[Math.floor(Math.random() * servers.length)]!.lines[0]!;
    await Promise.all([start(), start(), start()]);
    const members = ROOMS.map((room) => Array.from({ length: MEMBERS }, () => new Member(room, anyServer)));

    /** Says something in each room until all of its members are there, and checks that they have heard it. */
    const talk = async (topic: string): Promise<void> => {
      for (const [at, room] of ROOMS.entries()) {
        let attempt = 0;
        await until(
          `all members of ${room} are at one server`,
          async () => {
            attempt += 1;
            const response = await fetch(`http://${anyServer()}/${room}`, {
              method: 'POST',
              body: `${topic} ${attempt}`,
            });
            return response.text();
          },
          (count) => count === String(MEMBERS),
        );
        await until(
          `the members of ${room} have heard it`,
          () => Promise.resolve(members[at]!.map(({ heard }) => heard.at(-1))),
          (last) => last.every((message) => message === `${topic} ${attempt}`),
        );
      }
    };
    await talk('hello');
    await servers.shift()!.stop('SIGTERM');
    await talk('one has stopped');
    await stage.kill(servers.shift()!);
    await talk('one has died');
    await start();
    await talk('one is new');
    for (const member of members.flat()) {
      member.hasLeft = true;
      expect(new Set(member.heard).size).toBe(member.heard.length);
    }
  });
});
