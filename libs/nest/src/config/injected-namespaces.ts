import type { DiscoveryService } from '@nestjs/core';
import { NAME } from './namespaces.js';

type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];

/** An object of `registerAs` that a provider or a controller has injected by its key. */
export interface InjectedNamespace {
  readonly name: string;
  /** The name of one class or token that has injected it. */
  readonly consumer: string;
  /** The object, which NestJS may not have created yet when the namespaces are listed. */
  value(): unknown;
}

const metadataOf = <T>(key: string, target: unknown): T[] =>
  typeof target === 'function' ? ((Reflect.getMetadata(key, target) as T[] | undefined) ?? []) : [];

function tokensOf({ inject, metatype }: Wrapper): unknown[] {
  return [
    ...(inject ?? []).map((each) => (typeof each === 'object' ? each.token : each)),
    ...metadataOf<{ readonly param: unknown }>('self:paramtypes', metatype).map(({ param }) => param),
    ...metadataOf<{ readonly type: unknown }>('self:properties_metadata', metatype).map(({ type }) => type),
  ];
}

/**
 * NestJS creates these objects from the environment before any release has arrived, and their consumers may copy values out of them at
 * once. So Corral can neither update them nor tell who still has an old value.
 */
export function injectedNamespaces(discovery: DiscoveryService): InjectedNamespace[] {
  const providers = discovery.getProviders();
  // `ConfigModule` injects every namespace to fill `ConfigService`, which does get live values.
  const consumers = [...providers, ...discovery.getControllers()].filter(({ host }) => host?.name !== 'ConfigModule');
  return providers.flatMap((provider) => {
    const name: unknown = typeof provider.metatype === 'function' ? Reflect.get(provider.metatype, NAME) : undefined;
    if (typeof name !== 'string') return [];
    const consumer = consumers.find((each) => tokensOf(each).includes(provider.token));
    return consumer === undefined
      ? []
      : { name, consumer: String(consumer.name), value: (): unknown => provider.instance };
  });
}
