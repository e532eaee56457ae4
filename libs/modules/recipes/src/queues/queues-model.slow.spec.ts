import { type Outcome, RecipeStage } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Message } from './message-queue.js';
import { Queue } from './queues.js';

/*
 * Random steps of several producers and consumers, against the simplest thing that could be right: a list of messages, of which each consumer that waits
 * gets the first that is free. The processes are on an ensemble of three, one of them connected to a follower that lags.
 */

const PROCESS_COUNT = 3;
const RUN_COUNT = 30;
const TIMEOUT_MS = 60_000;
/** After so long a client is connected again. */
const RECONNECT_MS = 1500;

interface ModelMessage {
  readonly text: string;
  deliveryCount: number;
  consumer: number | undefined;
}

interface Model {
  putCount: number;
  messages: ModelMessage[];
  readonly waiting: Set<number>;
}

interface System {
  readonly stage: RecipeStage;
  readonly queues: readonly Queue[];
  /** What each process has taken, or waits for. */
  readonly taken: Map<number, Outcome<Message>>;
}

interface Step {
  readonly isPossible: (model: Readonly<Model>, process: number) => boolean;
  readonly change: (model: Model, process: number) => void;
  readonly act: (system: System, process: number, model: Readonly<Model>) => Promise<void>;
}

const heldBy = ({ messages }: Readonly<Model>, process: number): ModelMessage | undefined =>
  messages.find(({ consumer }) => consumer === process);

/** The message is free again, in its old place. */
const giveBack = (model: Model, process: number): void => {
  const message = heldBy(model, process);
  if (message !== undefined) message.consumer = undefined;
};

const always = (): boolean => true;
const nothing = (): void => undefined;

const steps: Readonly<Record<string, Step>> = {
  put: {
    isPossible: always,
    change: (model) => {
      model.putCount += 1;
      model.messages.push({ text: `message ${model.putCount}`, deliveryCount: 0, consumer: undefined });
    },
    act: ({ queues, stage }, process, { messages }) => stage.done(queues[process]!.put(messages.at(-1)!.text)),
  },
  take: {
    isPossible: (model, process) => !model.waiting.has(process) && heldBy(model, process) === undefined,
    change: ({ waiting }, process) => waiting.add(process),
    act: async ({ queues, stage, taken }, process) => {
      taken.set(process, await stage.begin(queues[process]!.take()));
    },
  },
  acknowledge: {
    isPossible: (model, process) => heldBy(model, process) !== undefined,
    change: (model, process) => {
      model.messages = model.messages.filter(({ consumer }) => consumer !== process);
    },
    act: ({ stage, taken }, process) => stage.done(taken.get(process)!.value!.acknowledge()),
  },
  'give back': {
    isPossible: (model, process) => heldBy(model, process) !== undefined,
    change: giveBack,
    act: ({ stage, taken }, process) => stage.done(taken.get(process)!.value!.release()),
  },
  'lose the session': {
    isPossible: always,
    change: giveBack,
    act: async ({ stage }, process) => {
      stage.ensemble.expire(stage.clients[process]!);
      await stage.ensemble.pass(RECONNECT_MS);
    },
  },
  'lose the connection': {
    isPossible: always,
    change: nothing,
    act: async ({ stage }, process) => {
      stage.ensemble.drop(stage.clients[process]!);
      await stage.ensemble.pass(RECONNECT_MS);
    },
  },
  'see the leader change': {
    isPossible: always,
    change: nothing,
    act: async ({ stage }) => {
      stage.ensemble.restart();
      await stage.ensemble.pass(RECONNECT_MS);
    },
  },
};

/** Which message each process has, and how often that was delivered. */
const seen = ({ taken }: System): Map<number, string> => {
  const held = [...taken].filter(([, { value }]) => value?.signal.aborted === false);
  return new Map(held.map(([process, { value }]) => [process, `${value!.data.toString()}, ${value!.deliveryCount}`]));
};

/** Gives free messages to consumers that wait. Which of them gets which is for the system to say. */
function deliver(model: Model, system: System): void {
  const free = model.messages.filter(({ consumer }) => consumer === undefined).slice(0, model.waiting.size);
  const actual = seen(system);
  for (const message of free) {
    message.deliveryCount += 1;
    const text = `${message.text}, ${message.deliveryCount}`;
    message.consumer = [...model.waiting].find((process) => actual.get(process) === text);
    expect([text, message.consumer]).toEqual([text, expect.any(Number)]);
    model.waiting.delete(message.consumer!);
  }
}

const command = (name: string, step: Step, process: number): fc.AsyncCommand<Model, System> => ({
  check: (model) => step.isPossible(model, process),
  run: async (model, system) => {
    step.change(model, process);
    await step.act(system, process, model);
    deliver(model, system);
    const held = model.messages.filter(({ consumer }) => consumer !== undefined);
    expect(seen(system)).toEqual(
      new Map(held.map(({ consumer, deliveryCount, text }) => [consumer, `${text}, ${deliveryCount}`])),
    );
    expect(await system.stage.done(system.queues[0]!.size())).toBe(model.messages.length);
  },
  toString: () => `process ${process}: ${name}`,
});

it(
  'against a list: a queue',
  async () => {
    const commands = Object.entries(steps).map(([name, step]) =>
      fc.nat(PROCESS_COUNT - 1).map((process) => command(name, step, process)),
    );
    const property = fc.asyncProperty(fc.commands(commands, { maxCommands: 20 }), async (chosen) => {
      const stage = await RecipeStage.open(PROCESS_COUNT);
      const queues = stage.clients.map((client) => new Queue(client, '/queue', { deliveriesMax: 1000 }));
      const setup = {
        model: { putCount: 0, messages: [], waiting: new Set<number>() },
        real: { stage, queues, taken: new Map() },
      };
      await fc.asyncModelRun(() => setup, chosen);
      await stage.close();
    });
    await fc.assert(property, { numRuns: RUN_COUNT });
  },
  TIMEOUT_MS,
);
