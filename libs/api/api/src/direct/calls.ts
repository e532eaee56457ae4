import { type Client, isConnected } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import {
  type CallOptions,
  checkRequest,
  type Feature,
  operationsOf,
  type RequestOf,
  type ResultOf,
  type Stream,
  type WatchOptions,
} from '../contract/operation.js';
import { ensembleProblem, type ProblemMapper } from './problems.js';
import type { Journal } from './timeline/journal.js';

/** The person or program on whose behalf an operation runs. */
export interface Actor {
  /** The name that the journal records. */
  readonly name: string;
  /** Returns the author that histories record, given the author that the request names. */
  authorOf(given: string | undefined): string;
  /**
   * The token that a platform has authenticated, or `null` if the platform has no authentication. If the field is absent, the login of the
   * connection counts.
   */
  readonly identity?: string | null;
}

export interface DirectCall {
  readonly signal: AbortSignal | undefined;
  readonly actor: Actor;
}

/**
 * Operations that take valid requests, and throw the errors of their module. The platform and `directApi` both call these. A stream must end
 * when the signal of its call aborts.
 */
export type Implementation<Operations> = {
  readonly [Name in keyof Operations]: (
    request: RequestOf<Operations[Name]>,
    call: DirectCall,
  ) => Operations[Name] extends Stream<never, infer Item> ? AsyncIterable<Item> : Promise<ResultOf<Operations[Name]>>;
};

export interface DirectParts {
  readonly client: Client;
  readonly journal: Pick<Journal, 'record'>;
}

/** The entry point of direct calls. It validates requests, limits their time, and turns errors into problems. */
export class DirectCalls {
  constructor(
    private readonly client: Client,
    private readonly actor: Actor,
    private readonly problemOf: ProblemMapper,
  ) {}

  operations<Operations>(feature: Feature<Operations>, implementation: Implementation<Operations>): Operations {
    const methods = implementation as Record<string, (request: object, call: DirectCall) => never>;
    const entries = operationsOf(feature).map((operation) => {
      const start = (request: object, signal: AbortSignal | undefined): never => {
        const { input, names } = checkRequest(operation, request);
        return methods[operation.name]!({ ...input, ...names }, { signal, actor: this.actor });
      };
      const call = (request: object, options?: CallOptions): Promise<unknown> =>
        this.run(operation.id, options, (signal) => start(request, signal));
      const stream = (request: object, { onStale, signal }: WatchOptions = {}): AsyncIterable<unknown> =>
        this.#stream(onStale, () => start(request, signal));
      return [operation.name, operation.events === undefined ? call : stream];
    });
    return Object.fromEntries(entries) as Operations;
  }

  async run<T>(
    what: string,
    options: CallOptions = {},
    work: (signal: AbortSignal | undefined) => Promise<T>,
  ): Promise<T> {
    try {
      return await withinTimeout(this.client.lifetime, what, options, ({ signal }) => work(signal));
    } catch (error) {
      throw this.#translated(error);
    }
  }

  async *watch<T extends { readonly stale: boolean }>(
    onStale: ((isStale: boolean) => void) | undefined,
    open: () => AsyncIterable<T>,
  ): AsyncGenerator<T> {
    try {
      for await (const state of open()) {
        onStale?.(state.stale);
        yield state;
      }
    } catch (error) {
      throw this.#translated(error);
    }
  }

  /** The items of a table's stream do not say whether they are stale, so the state of the connection decides that. */
  async *#stream(onStale: WatchOptions['onStale'], open: () => AsyncIterable<unknown>): AsyncGenerator {
    const stopListening = onStale && this.client.onState((state) => onStale(!isConnected(state)));
    try {
      yield* open();
    } catch (error) {
      throw this.#translated(error);
    } finally {
      stopListening?.();
    }
  }

  #translated(error: unknown): unknown {
    return this.problemOf(error) ?? ensembleProblem(error) ?? error;
  }
}
