import type { Client } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import type { Journal } from '@corral/recipes/internal';
import {
  type CallOptions,
  checkRequest,
  type Feature,
  operationsOf,
  type RequestOf,
  type ResultOf,
} from '../contract/operation.js';
import { ensembleProblem, type ProblemMapper } from './problems.js';

/** For whom an operation runs. */
export interface Actor {
  /** In the journal. */
  readonly name: string;
  /** In histories, together with the author that the request names. */
  authorOf(given: string | undefined): string;
  /** The token that a platform has authenticated; `null` if it has no authentication. Absent: the login of the connection. */
  readonly identity?: string | null;
}

export interface DirectCall {
  readonly signal: AbortSignal | undefined;
  readonly actor: Actor;
}

/** Operations that take valid requests, and throw the errors of their module. The platform and `directApi` both call these. */
export type Implementation<Operations> = {
  readonly [Name in keyof Operations]: (
    request: RequestOf<Operations[Name]>,
    call: DirectCall,
  ) => Promise<ResultOf<Operations[Name]>>;
};

export interface DirectParts {
  readonly client: Client;
  readonly journal: Pick<Journal, 'record'>;
}

/** The edge of direct calls: it validates requests, limits their time, and turns errors into problems. */
export class DirectCalls {
  constructor(
    private readonly client: Client,
    private readonly actor: Actor,
    private readonly problemOf: ProblemMapper,
  ) {}

  operations<Operations>(feature: Feature<Operations>, implementation: Implementation<Operations>): Operations {
    const methods = implementation as Record<string, (request: object, call: DirectCall) => Promise<unknown>>;
    const entries = operationsOf(feature).map((operation) => [
      operation.name,
      (request: object, options?: CallOptions) =>
        this.run(operation.id, options, (signal) => {
          const { input, names } = checkRequest(operation, request);
          return methods[operation.name]!({ ...input, ...names }, { signal, actor: this.actor });
        }),
    ]);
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

  #translated(error: unknown): unknown {
    return this.problemOf(error) ?? ensembleProblem(error) ?? error;
  }
}
