/**
 * Registers a constraint with class-validator only when its class is first used. The API has hundreds of constraints, each of which
 * costs class-validator a class of its own, and a command needs those of one request.
 */

/** The registrations that are still to be made, by prototype, in the order of their decorators. */
const pending = new Map<object, (() => void)[]>();

/** Returns a decorator that applies the one of class-validator once `registerConstraints` asks for it. */
export function pendingConstraint<Args extends unknown[]>(
  decoratorOf: (...args: Args) => PropertyDecorator,
): (...args: Args) => PropertyDecorator {
  return (...args) =>
    (prototype, property) => {
      const registrations = pending.get(prototype) ?? [];
      registrations.push(() => decoratorOf(...args)(prototype, property));
      pending.set(prototype, registrations);
    };
}

/** Registers the constraints of a class. Those of its ancestors come first, because class-validator lists them in that order. */
export function registerConstraints(prototype: object | null): void {
  if (prototype === null) return;
  registerConstraints(Object.getPrototypeOf(prototype) as object | null);
  for (const register of pending.get(prototype) ?? []) register();
  pending.delete(prototype);
}
