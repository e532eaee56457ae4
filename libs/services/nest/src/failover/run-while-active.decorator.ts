import type { ActiveMethodOptions } from '@corral/sdk';
import { checkJobName } from '@corral/sdk/internal';
import { MethodMarks } from '../method-marks.js';

interface ActiveMethod {
  readonly group: string;
  readonly options: ActiveMethodOptions;
}

/** The methods with `@RunWhileActive`. */
export const activeMethods = new MethodMarks<ActiveMethod>('@RunWhileActive');

/**
 * Makes this instance a candidate of a failover group, and calls the method with an `ActiveTerm` while it is the active one:
 * `(term: ActiveTerm) => Promise<void>`.
 *
 * The method must end when `term.signal` aborts. If it returns earlier, the instance stays active. If it throws, another candidate takes
 * over, and the instance becomes a candidate again after 5 s. With `registerService`, the instance joins the group once it is registered,
 * and `address` defaults to the registered address. The decorator works only in singletons. The options `lifecycle`, `replication` and
 * `root` require a direct connection.
 * @throws TypeError
 *
 * @example
 * ```ts
 * import { type ActiveTerm, RunWhileActive } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 * import { once } from 'node:events';
 *
 * @Injectable()
 * class Orders {
 *   @RunWhileActive('orders', { priority: 10 })
 *   async serve({ signal }: ActiveTerm) {
 *     if (!signal.aborted) await once(signal, 'abort');
 *   }
 * }
 * ```
 */
export function RunWhileActive(group: string, options: ActiveMethodOptions = {}): MethodDecorator {
  checkJobName('@RunWhileActive', group);
  return (prototype, method) => {
    activeMethods.add(prototype, method, { group, options });
  };
}
