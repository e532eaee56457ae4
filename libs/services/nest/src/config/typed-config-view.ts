import type { Type } from '@nestjs/common';

interface FieldReads {
  isNoting(): boolean;
  note(field: string): void;
}

/**
 * A read-only proxy for the instance that `present` returns: the object that is injected for a configuration class.
 *
 * With a proxy all fields change at once, so code between two awaits never sees a mix of releases. Methods run on the proxy, which has no
 * `#private` fields; getters run on the instance.
 */
export function typedConfigView<T extends object>(type: Type<T>, present: () => T, reads?: FieldReads): T {
  const refuse = (_target: T, property: string | symbol): never => {
    throw new TypeError(
      `${type.name}.${String(property)} comes from the configuration: publish a release to change it`,
    );
  };
  return new Proxy<T>(Object.create(type.prototype as object) as T, {
    get(target, property, proxy: T) {
      // Nest looks for hooks on every provider, and a promise looks for `then`, possibly before there is a configuration.
      if (property === 'then' || property in Object.prototype) return Reflect.get(target, property);
      const instance = present();
      if (typeof property === 'string' && reads?.isNoting() === true) {
        if (Object.hasOwn(instance, property)) reads.note(property);
        else traceGetter(instance, property, proxy);
      }
      return Reflect.get(instance, property, instance);
    },
    has: (_target, property) => property in present(),
    ownKeys: () => Reflect.ownKeys(present()),
    getOwnPropertyDescriptor(_target, property) {
      const descriptor = Reflect.getOwnPropertyDescriptor(present(), property);
      // The instance is frozen, but a proxy may not report a property as non-configurable unless its target has that property.
      return descriptor && { ...descriptor, configurable: true };
    },
    set: refuse,
    defineProperty: refuse,
    deleteProperty: refuse,
  });
}

/** Runs a getter on the proxy, which notes the fields that it reads. */
function traceGetter(instance: object, property: string, proxy: object): void {
  try {
    Reflect.get(instance, property, proxy);
  } catch {
    // The proxy has no `#private` fields. Any other error is thrown again when the getter runs on the instance.
  }
}
