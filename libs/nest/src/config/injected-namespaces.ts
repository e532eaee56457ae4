import type { DiscoveryService, ModulesContainer } from '@nestjs/core';
import { NAME } from './namespaces.js';

type InstanceWrapper = ReturnType<DiscoveryService['getProviders']>[number];

/** An object of `registerAs` that the application has injected by its key. */
export interface InjectedNamespace {
  readonly name: string;
  /** The name of one class or token that has injected it. */
  readonly consumer: string;
  readonly object: Record<string, unknown>;
}

const metadataOf = <T>(key: string, target: unknown): T[] =>
  typeof target === 'function' ? ((Reflect.getMetadata(key, target) as T[] | undefined) ?? []) : [];

function tokensOf({ inject, metatype }: InstanceWrapper): unknown[] {
  return [
    ...(inject ?? []).map((each) => (typeof each === 'object' ? each.token : each)),
    ...metadataOf<{ readonly param: unknown }>('self:paramtypes', metatype).map(({ param }) => param),
    ...metadataOf<{ readonly type: unknown }>('self:properties_metadata', metatype).map(({ type }) => type),
  ];
}

/** Lists those that NestJS has created by now. It knows middleware only once the application has been initialized. */
export function injectedNamespaces(container: ModulesContainer): InjectedNamespace[] {
  const modules = [...container.values()];
  // `ConfigModule` injects every namespace to fill `ConfigService`, which gets live values by other means.
  const consumers = modules
    .filter(({ name }) => name !== 'ConfigModule')
    .flatMap(({ controllers, injectables, middlewares, providers }) =>
      [providers, controllers, injectables, middlewares].flatMap((each) => [...each.values()] as InstanceWrapper[]),
    );
  return modules
    .flatMap(({ providers }) => [...providers.values()])
    .flatMap((provider) => {
      const { metatype, token } = provider;
      const name: unknown = typeof metatype === 'function' ? Reflect.get(metatype, NAME) : undefined;
      if (typeof name !== 'string') return [];
      const object = provider.instance as Record<string, unknown>;
      const consumer = consumers.find((each) => tokensOf(each).includes(token));
      return consumer === undefined || Object(object) !== object
        ? []
        : { name, consumer: String(consumer.name), object };
    });
}
