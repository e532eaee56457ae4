import type { DeclaredKey } from '@corral/live-config';
import type { Declaration } from '@corral/live-config/internal';
import { declarationOfKeys, keySchemaOf, keysOfSchema } from '@corral/sdk/internal';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { declaredConfigs, declaredValues, injectedClasses } from './config-explorer.js';
import { schemaOf } from './from-schema.js';
import { LiveConfigService } from './live-config.service.js';
import { loadValidators } from './load-validators.js';
import { changeMethods } from './on-config-change.decorator.js';

/** These classes inject `LiveConfigService` for the application, or for its release number, and read no key themselves. */
const OWN_CLASS = /^Corral(?:Module|FeatureModule|HealthIndicator)$/u;

/** Declares the application's keys once NestJS knows all of its classes. */
@Injectable()
export class KeyDeclarer implements OnModuleInit {
  constructor(
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(LiveConfigService) private readonly config: LiveConfigService,
  ) {}

  async onModuleInit(): Promise<void> {
    // A declaration is only a hint, so a class that cannot be constructed without values must not stop the start.
    const none: Declaration = { keys: [], isPartial: true };
    this.config.declare(this.config.isUsed ? await declarationOfApplication(this.discovery).catch(() => none) : none);
  }
}

/** Collects the keys that the application's classes and decorators name. It may read any other key if it injects `LiveConfigService`. */
async function declarationOfApplication(discovery: DiscoveryService): Promise<Declaration> {
  const wrappers = injectedClasses(discovery);
  const followed = wrappers.flatMap(({ metatype }) => (metatype ? changeMethods.of(metatype) : []));
  const keys: DeclaredKey[] = [
    ...followed.flatMap(({ mark: { what } }) => (typeof what === 'string' ? { name: what } : [])),
    ...declaredValues(discovery).flatMap(({ path, ...value }) => keysOfSchema(value, path)),
  ];
  for (const { path, type } of declaredConfigs(discovery)) {
    const schema = schemaOf(type);
    keys.push(...keysOfSchema(schema ? keySchemaOf(schema) : (await loadValidators()).keySchemaOfClass(type), path));
  }
  const readsOthers = wrappers.some(({ host, inject, metatype }) => {
    if (!metatype || OWN_CLASS.test(metatype.name) || OWN_CLASS.test(host?.metatype.name ?? '')) return false;
    const listed = (name: string): unknown[] => (Reflect.getMetadata(name, metatype) as unknown[] | undefined) ?? [];
    const injected = [...listed('self:paramtypes'), ...listed('self:properties_metadata')] as Injected[];
    // `@ConfigValue` injects the service under a symbol.
    const named = injected.flatMap(({ key, param, type }) => (typeof key === 'symbol' ? [] : [param ?? type]));
    return [...(inject ?? listed('design:paramtypes')), ...named].includes(LiveConfigService);
  });
  return declarationOfKeys(keys, readsOthers);
}

/** What Nest records for `@Inject` on a parameter or a property. */
type Injected = Partial<Record<'key' | 'param' | 'type', unknown>>;
