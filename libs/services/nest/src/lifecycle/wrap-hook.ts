/** Lets `around` make the next call of a hook, if the instance has that hook. NestJS does not tell which hook it awaits. */
export function wrapHookOnce(instance: object, name: string, around: (call: () => unknown) => Promise<unknown>): void {
  const hook: unknown = Reflect.get(instance, name);
  if (typeof hook !== 'function') return;
  const own = Reflect.getOwnPropertyDescriptor(instance, name);
  const value = (): Promise<unknown> => {
    if (own === undefined) Reflect.deleteProperty(instance, name);
    else Reflect.defineProperty(instance, name, own);
    return around((): unknown => hook.call(instance));
  };
  Reflect.defineProperty(instance, name, own === undefined ? { value, configurable: true, writable: true } : { value });
}
