import { Journal, type JournalAct } from '@corral/recipes/internal';
import { Inject, type Type } from '@nestjs/common';
import type { Role, Subject } from '../security/access.js';
import { authorize } from '../security/authorize.js';
import type { Call, RateClass } from './call.js';

/** Who may call an operation, and what is recorded of it. The functions get the arguments that follow the call. */
export interface Policy<Input extends unknown[]> {
  readonly role: Role | ((...input: Input) => Role);
  /** The caller needs the role on each of these. */
  readonly on: (...input: Input) => Subject | Subject[];
  /** Default: `reads` for the role `reader`, otherwise `writes`. */
  readonly rate?: RateClass;
  /** The entry for `/v1/changes`, made when the operation has succeeded; `undefined` makes none. */
  readonly journal?: (...input: Input) => JournalAct | undefined;
}

type Method = (this: { [JOURNAL]: Journal }, call: Call, ...input: unknown[]) => unknown;

/** Does not compile on a method whose arguments differ from those of the policy. */
type OperationDecorator<P> = <Input extends unknown[], Result>(
  service: object,
  name: string,
  method: TypedPropertyDescriptor<(call: Call, ...input: Input) => Result> &
    (P extends Policy<Input> ? unknown : never),
) => void;

const RATE = Symbol('RateClass');
const JOURNAL = Symbol('Journal');

/** For lists, which show what the caller may read, and for whatever is open to every token. */
export const anyGrant = (): Subject => ({ kind: 'anything' });

/** For znodes and sessions, which may belong to any feature. */
export const everything = (): Subject => ({ kind: 'everything' });

/**
 * Makes a method of a service an operation: it authorizes the call before it runs, whichever transport called it.
 *
 * ```ts
 * @Operation({ role: 'admin', on: (group: string) => ({ kind: 'failover-group', group }) })
 * async confirmFenced(_call: Call, group: string): Promise<void> {}
 * ```
 */
export function Operation<P extends Policy<never>>(declared: P): OperationDecorator<P> {
  const { role, on, journal, rate = role === 'reader' ? 'reads' : 'writes' } = declared as unknown as Policy<unknown[]>;
  return (service, name, method) => {
    const descriptor = method as TypedPropertyDescriptor<unknown> as TypedPropertyDescriptor<Method>;
    const run = descriptor.value!;
    Reflect.defineMetadata(RATE, rate, service, name);
    if (journal !== undefined) Inject(Journal)(service, JOURNAL);
    descriptor.value = function (call, ...input) {
      const required = typeof role === 'function' ? role(...input) : role;
      const subjects = on(...input);
      if (Array.isArray(subjects)) for (const subject of subjects) authorize(call.caller, required, subject);
      else authorize(call.caller, required, (call.subject = subjects));
      const result = run.call(this, call, ...input);
      if (journal === undefined) return result;
      return Promise.resolve(result).then((done) => {
        const act = journal(...input);
        if (act !== undefined) this[JOURNAL].record(act, call.caller.name);
        return done;
      });
    };
  };
}

/** The rate class of an operation; `undefined` for a method that is not one. */
export function rateClassOf(service: Type, name: string): RateClass | undefined {
  return Reflect.getMetadata(RATE, service.prototype as object, name) as RateClass | undefined;
}
