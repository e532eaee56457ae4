import type { ModulesContainer } from '@nestjs/core';

/**
 * Lets `around` call each factory of a queue of Bull or BullMQ, which give their queues the same tokens. The workers of the option
 * `processors` begin in that factory, so this function must be called before NestJS has got there. `module` is the class of its module.
 */
export function wrapQueueFactories(
  modules: ModulesContainer,
  around: (create: () => unknown, module: object) => unknown,
): void {
  for (const { metatype, providers } of modules.values()) {
    for (const provider of providers.values()) {
      const { isFactory, token } = provider;
      if (typeof token !== 'string' || !token.startsWith('BullQueue_') || !isFactory) continue;
      const create = provider.metatype as (...args: unknown[]) => unknown;
      provider.metatype = (...args: unknown[]): unknown => around(() => create(...args), metatype);
    }
  }
}
