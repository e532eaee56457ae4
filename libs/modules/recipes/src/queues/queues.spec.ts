import { CallTimeoutError, InvalidOptionError } from '@corral/client';
import { type Outcome, RecipeStage } from '@corral/client/testing';
import { OpCode } from '@corral/model';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ForeignZnodeError } from '../contenders/contender.js';
import { GrantLostError } from '../grant/grant.js';
import { type Message, QueueFullError } from './message-queue.js';
import { DelayQueue, PriorityQueue, Queue } from './queues.js';

const PATH = '/queues/mails';

let stage: RecipeStage;
let queues: Queue[];

beforeEach(async () => {
  stage = await RecipeStage.open(3);
  queues = stage.clients.map((client) => new Queue(client, PATH, { deliveriesMax: 3 }));
});

afterEach(() => stage.close());

const text = ({ value }: Outcome<Message>): string | undefined => value?.data.toString();
const take = (at: number): Promise<Outcome<Message>> => stage.begin(queues[at]!.take());

async function put(...texts: string[]): Promise<void> {
  for (const one of texts) await stage.done(queues[1]!.put(one));
}

describe('a queue', () => {
  it('delivers each message to one consumer, in order, until it is acknowledged', async () => {
    await put('a', 'b');
    const taken = [await take(0), await take(1), await take(2)];
    expect(taken.map(text)).toEqual(['a', 'b', undefined]);
    await put('c');
    expect(taken.map(text)).toEqual(['a', 'b', 'c']);
    for (const { value } of taken) await stage.done(value!.acknowledge());
    await stage.done(taken[0]!.value!.acknowledge());
    expect([await stage.done(queues[0]!.size()), await stage.children(`${PATH}/locks`)]).toEqual([0, []]);
  });

  it('delivers a message again that was given back, and at last puts it aside', async () => {
    await put('poison', 'good');
    const seen: [string, number][] = [];
    const stopping = new AbortController();
    const handle = (message: Message): void => {
      seen.push([message.data.toString(), message.deliveryCount]);
      if (message.data.toString() === 'poison') throw new Error('cannot be handled');
    };
    const consuming = await stage.begin(queues[0]!.consume(handle, { signal: stopping.signal }));
    expect(seen).toEqual([
      ['poison', 1],
      ['poison', 2],
      ['poison', 3],
      ['good', 1],
    ]);
    expect([await stage.done(queues[0]!.size()), (await stage.children(`${PATH}/dead`)).length]).toEqual([0, 1]);
    stopping.abort(new Error('stop'));
    await stage.ensemble.settle();
    expect(consuming.error).toEqual(new Error('stop'));
  });

  it('gives the message of a consumer that dies to another, after the consumer has lost it', async () => {
    await put('a');
    const first = await take(0);
    const second = await take(1);
    let deliveredBefore: string | undefined = 'not lost';
    first.value!.signal.addEventListener('abort', () => (deliveredBefore = text(second)));
    stage.ensemble.silence(stage.clients[0]!);
    await stage.ensemble.pass(3 * stage.sessionTimeoutMs);
    expect([text(second), second.value?.deliveryCount, deliveredBefore]).toEqual(['a', 2, undefined]);
    // The first one wakes up, and neither takes the message away from the second one nor removes it.
    stage.ensemble.heal(stage.clients[0]!);
    const late = await stage.begin(first.value!.acknowledge());
    await stage.ensemble.pass(5000);
    expect(late.error).toBeInstanceOf(GrantLostError);
    expect([second.value!.signal.aborted, await stage.done(queues[2]!.size())]).toEqual([false, 1]);
  });

  it('keeps the message with its consumer over a lost connection, and removes it once when a reply is lost', async () => {
    await put('a', 'b');
    stage.cutAtRequest(OpCode.multi);
    const taking = await take(0);
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    expect([text(taking), taking.value?.deliveryCount]).toEqual(['a', 1]);
    stage.cutAtRequest(OpCode.multi);
    const acknowledging = await stage.begin(taking.value!.acknowledge());
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    expect([acknowledging, await stage.done(queues[1]!.size())]).toEqual([{ value: undefined }, 1]);
  });

  it('lets a consumer wait on when another one was faster', async () => {
    const taken = [await take(0), await take(1), await take(2)];
    await put('a', 'b', 'c');
    expect(taken.map(text).sort()).toEqual(['a', 'b', 'c']);
  });

  it('goes on waiting when the session ends', async () => {
    const taking = await take(0);
    stage.ensemble.expire(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    await put('a');
    expect(text(taking)).toBe('a');
  });

  it('keeps no message for a wait that has ended', async () => {
    const taking = await stage.begin(queues[0]!.take({ timeoutMs: 100 }));
    await stage.ensemble.pass(100);
    expect(taking.error).toBeInstanceOf(CallTimeoutError);
    await put('a');
    expect(text(await take(1))).toBe('a');
  });

  it('has a bound, and rejects what it cannot work with', async () => {
    const small = new Queue(stage.clients[0]!, PATH, { sizeMax: 1 });
    await stage.done(small.put('a'));
    await expect(stage.done(small.put('b'))).rejects.toBeInstanceOf(QueueFullError);
    expect(() => new Queue(stage.clients[0]!, PATH, { sizeMax: 0 })).toThrow(InvalidOptionError);
    await stage.done(stage.clients[0]!.create(`${PATH}/entries/a-file`));
    await expect(stage.done(queues[0]!.take())).rejects.toBeInstanceOf(ForeignZnodeError);
  });
});

describe('a priority queue', () => {
  it('delivers the lowest number first', async () => {
    const queue = new PriorityQueue(stage.clients[0]!, PATH);
    await stage.done(queue.put('later'));
    await stage.done(queue.put('first', { priority: 5 }));
    await stage.done(queue.put('last', { priority: 999 }));
    const taken = [await take(0), await take(1), await take(2)];
    expect(taken.map(text)).toEqual(['first', 'later', 'last']);
    await expect(queue.put('x', { priority: 1000 })).rejects.toBeInstanceOf(InvalidOptionError);
  });
});

describe('a delay queue', () => {
  it('delivers a message when its time has come', async () => {
    const clock = (): number => stage.ensemble.timers.nowMs();
    const [near, far] = stage.clients.map((client) => new DelayQueue(client, PATH, { clock }));
    await stage.done(near!.put('later', { delayMs: 5000 }));
    const taking = await stage.begin(far!.take());
    await stage.done(near!.put('soon', { delayMs: 1000 }));
    await stage.ensemble.pass(999);
    expect(taking).toEqual({});
    await stage.ensemble.pass(1);
    expect(text(taking)).toBe('soon');
    const next = await stage.begin(near!.take());
    await stage.ensemble.pass(3999);
    expect(next).toEqual({});
    await stage.ensemble.pass(1);
    expect(text(next)).toBe('later');
    await expect(near!.put('x', { delayMs: -1 })).rejects.toBeInstanceOf(InvalidOptionError);
    await expect(stage.done(near!.put('x', { delayMs: '500' as never }))).rejects.toThrow(/delayMs.* not "500"/);
  });
});
