import type { RequestOf, ResultOf } from '@corral/api';
import {
  checkRequest,
  type DeclaredOperation,
  type DirectCall,
  type Feature,
  operationsOf,
  validateMessage,
} from '@corral/api/internal';
import { ANSWER_MS_MAX, type Ensemble } from '../ensemble/ensemble.js';
import { mayDo, type Subject } from '../security/access.js';
import { actorOf } from '../security/author.js';
import { authorize, authorizeReader } from '../security/authorize.js';
import type { Call } from './call.js';
import { anyGrant } from './operation.decorator.js';

/** `call` is the request at the platform. */
export type ServedCall = DirectCall & { readonly call: Call };

/** The direct operations, some of them with a cache, a filter or a thread in front. A `Buffer` is a result that is JSON already. */
export type Served<Operations> = {
  readonly [Name in keyof Operations]: (
    request: RequestOf<Operations[Name]>,
    call: ServedCall,
  ) => Promise<Buffer | ResultOf<Operations[Name]>>;
};

/** Serves the operations that a feature of the API declares: it authorizes a request, limits its time, and calls the direct operation. */
export abstract class ApiService<Operations> {
  protected abstract readonly operations: Served<Operations>;
  readonly #declared: ReadonlyMap<string, DeclaredOperation>;

  constructor(
    feature: Feature<Operations>,
    protected readonly ensemble: Ensemble,
    /** The path parameter that names what the caller needs its role on. A route without it is a list, which every grant admits. */
    private readonly subject: { readonly field: string; readonly of: (name: string) => Subject },
  ) {
    this.#declared = new Map(operationsOf(feature).map((operation) => [operation.name, operation]));
  }

  /** Validates a gRPC message that has the fields of the request, and runs the operation. */
  async runMessage<Name extends keyof Operations & string>(
    call: Call,
    name: Name,
    message: object,
  ): Promise<ResultOf<Operations[Name]>> {
    const operation = this.#declared.get(name)!;
    const fields: Record<string, unknown> = { ...message };
    // In proto3, an empty name is none.
    for (const field of Object.keys(operation.names)) if (fields[field] === '') fields[field] = undefined;
    const { input, names } = checkRequest(operation, fields, validateMessage);
    return this.run(call, name, { ...input, ...names });
  }

  /** Runs a valid request. */
  async run<Name extends keyof Operations & string>(
    call: Call,
    name: Name,
    request: object,
  ): Promise<ResultOf<Operations[Name]>> {
    const operation = this.#declared.get(name)!;
    const fields = request as Record<string, string | undefined>;
    const { isCancellable, role, viewersMayNot } = operation;
    const { field, of } = this.subject;
    const subject = (call.subject = field in operation.names ? of(fields[field]!) : anyGrant());
    authorize(call.caller, typeof role === 'function' ? role(fields) : role, subject);
    if (viewersMayNot !== undefined) authorizeReader(call.caller, subject, viewersMayNot);
    const method = this.operations[name] as (request: object, call: ServedCall) => Promise<ResultOf<Operations[Name]>>;
    const waitMs = operation.waitMs?.(fields);
    const perform = (connected?: AbortSignal): Promise<ResultOf<Operations[Name]>> =>
      this.#inTime(operation, waitMs, (deadline) => {
        const signal = isCancellable ? AbortSignal.any([connected!, deadline]) : deadline;
        return this.observe(operation, method(request, { actor: actorOf(call.caller), call, signal }));
      });
    // A request that waits counts as a stream, so that it does not keep other writes out of the write window.
    return isCancellable || waitMs !== undefined ? call.whileConnected(perform) : perform();
  }

  /** Sees every operation that has just begun. */
  protected observe<T>(_operation: DeclaredOperation, result: Promise<T>): Promise<T> {
    return result;
  }

  /** Those of the names that the caller may read. */
  protected readable({ caller }: Call, names: readonly string[]): string[] {
    return names.filter((name) => mayDo(caller, 'reader', this.subject.of(name)));
  }

  #inTime<T>({ workMs }: DeclaredOperation, waitMs = 0, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const deadline = this.ensemble.deadline((workMs ?? ANSWER_MS_MAX) + waitMs);
    return workMs === undefined ? work(deadline) : this.ensemble.allowingWork({ deadline }, work);
  }
}
