import type { CallOptions, Client, FencedCallOptions, Znode } from '@corral/client';
import {
  checkFunction,
  checkOptionNames,
  checkPositive,
  FENCED_CALL_OPTIONS,
  withinTimeout,
} from '@corral/client/internal';
import { encodeRecord, type OptionNames } from '@corral/primitives';
import { randomUUID } from 'node:crypto';
import { checkPlace } from '../check-path.js';
import { readRecord } from '../read-record.js';
import { deleteIfAny, readLatest, updateZnode, type ZnodeChange } from '../update-znode.js';

const HISTORY_MAX = 100;

export interface StateMachineOptions<State, Event> {
  /** The state before the first event. */
  readonly initial: State;
  /**
   * Returns the state that an event leads to, or `undefined` if the event is not allowed in this state. The function may be called several
   * times for one event, so it must have no side effects.
   */
  readonly transition: (state: State, event: Event) => State | undefined;
  /** How many transitions are kept. All of them must fit into one znode, whose default limit is 1 MiB. Default: 100. */
  readonly historyMax?: number;
}

const OPTIONS: OptionNames<StateMachineOptions<unknown, unknown>> = {
  initial: true,
  transition: true,
  historyMax: true,
};

/** One step of a state machine. */
export interface Transition<State, Event> {
  /** The number of the transition, counted from 1. */
  readonly number: number;
  readonly event: Event;
  /** The state that the event led to. */
  readonly state: State;
  /** When the event was sent, by the wall clock of its sender, in milliseconds since 1970. */
  readonly atMs: number;
}

/** What is in the znode. `id` tells a sender whose reply was lost that the transition is its own. */
interface StateRecord<State, Event> {
  readonly transitions: readonly (Transition<State, Event> & { readonly id: string })[];
}

const TEXT_LENGTH_MAX = 200;
const shortJson = (value: unknown): string => JSON.stringify(value).slice(0, TEXT_LENGTH_MAX);

/** The event is not allowed in the present state. */
export class InvalidEventError extends Error {
  override readonly name = 'InvalidEventError';

  constructor(
    readonly path: string,
    readonly event: unknown,
    readonly state: unknown,
  ) {
    super(`${path} does not accept event ${shortJson(event)} in state ${shortJson(state)}`);
  }
}

/**
 * A state that several processes share and change by events, one at a time. States and events are JSON.
 *
 * ```ts
 * const order = new StateMachine<State, Event>(client, '/orders/42', { initial: 'new', transition });
 * await order.send({ type: 'pay', cents: 1990 });
 * ```
 *
 * Limits: keeps 100 transitions; runs no actions.
 */
export class StateMachine<State, Event> {
  readonly path: string;
  readonly #client: Client;
  readonly #options: StateMachineOptions<State, Event>;
  readonly #historyMax: number;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: StateMachineOptions<State, Event>) {
    const { historyMax = HISTORY_MAX, transition } = checkOptionNames(options ?? {}, OPTIONS);
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#options = options;
    this.#historyMax = checkPositive('historyMax', historyMax);
    checkFunction('transition', transition);
  }

  /** The state now, with all events that were acknowledged to any process. @throws what `history` does */
  async state(call?: CallOptions): Promise<State> {
    return this.#stateAfter((await this.history(call)).at(-1));
  }

  /** The last transitions, the oldest first. @throws ForeignZnodeError, CallTimeoutError, the signal's reason */
  history(call: CallOptions = {}): Promise<Transition<State, Event>[]> {
    return withinTimeout(this.#client.lifetime, `read ${this.path}`, call, async (limited) =>
      this.#transitions(await readLatest(this.#client, this.path, limited)).map(withoutId),
    );
  }

  /**
   * Applies the event exactly once, and resolves with the new state. With a `fence`, only the holder of a grant can do so.
   * @throws InvalidEventError if the event is not allowed in the current state; FencedError, ForeignZnodeError, CallTimeoutError, the
   * signal's reason; ConnectionLossError and SessionExpiredError if the outcome is unknown, which takes `historyMax` events of other
   * processes meanwhile
   */
  send(event: Event, call: FencedCallOptions = {}): Promise<State> {
    const run = async (limited: FencedCallOptions): Promise<State> => {
      const id = randomUUID();
      let state!: State;
      const toChange = (znode: Znode | undefined): ZnodeChange => {
        const before = this.#transitions(znode);
        const last = before.at(-1);
        state = this.#next(this.#stateAfter(last), event);
        const transition = { number: (last?.number ?? 0) + 1, event, state, atMs: Date.now(), id };
        const transitions = [...before, transition].slice(-this.#historyMax);
        return {
          data: encodeRecord({ transitions } satisfies StateRecord<State, Event>),
          find: (data, writeCount) => {
            const found = this.#transitions({ data });
            return found.some((other) => other.id === id) || (writeCount <= found.length ? false : undefined);
          },
        };
      };
      await updateZnode(this.#client, this.path, toChange, limited);
      return state;
    };
    return withinTimeout(this.#client.lifetime, `send to ${this.path}`, call, run, FENCED_CALL_OPTIONS);
  }

  /**
   * Yields the last transition, if there was one, and then each next one in order, across reconnects and sessions. None is left out, unless
   * more than `historyMax` happen at once, and `number` then shows the gap.
   * @throws ForeignZnodeError
   */
  async *watch(call?: Pick<CallOptions, 'signal'>): AsyncIterable<Transition<State, Event>> {
    let seen: { readonly czxid: number; readonly number: number } | undefined;
    for await (const znode of this.#client.watchData(this.path, call)) {
      const transitions = this.#transitions(znode);
      const last = transitions.at(-1);
      if (znode === undefined || last === undefined) continue;
      const { czxid } = znode.stat;
      // After a deletion the numbers begin again.
      const after = seen === undefined ? last.number - 1 : seen.czxid === czxid ? seen.number : 0;
      seen = { czxid, number: last.number };
      yield* transitions.filter(({ number }) => number > after).map(withoutId);
    }
  }

  /** Deletes state and history: the machine is in its initial state again. @throws FencedError, CallTimeoutError, the signal's reason */
  async delete(call?: FencedCallOptions): Promise<void> {
    await deleteIfAny(this.#client, this.path, call);
  }

  #next(state: State, event: Event): State {
    const next = this.#options.transition(state, event);
    if (next === undefined) throw new InvalidEventError(this.path, event, state);
    return next;
  }

  #stateAfter(last: Transition<State, Event> | undefined): State {
    return last === undefined ? this.#options.initial : last.state;
  }

  #transitions(znode: Pick<Znode, 'data'> | undefined): StateRecord<State, Event>['transitions'] {
    return readRecord<StateRecord<State, Event>>(this.path, znode, ['transitions'])?.transitions ?? [];
  }
}

function withoutId<State, Event>({ atMs, event, number, state }: Transition<State, Event>): Transition<State, Event> {
  return { number, event, state, atMs };
}
