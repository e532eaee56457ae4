import type { ConfigSnapshot, ConfigValue as Value } from '@corral/live-config';
import { ConfigUsageError } from '@corral/sdk/internal';
import { Inject, Optional } from '@nestjs/common';
import { Reflector } from '@nestjs/core';
import { log } from '../nest-logging.js';
import { asDeclared, type ScalarType, scalarTypeOf, typeOfValue } from './declared-type.js';
import { LiveConfigService } from './live-config.service.js';
import type { DeclaredValue } from './typed-configs.js';

/** The options of `@ConfigValue`. `default` is the value of the property while the release has no value at the path. */
export interface ConfigValueOptions {
  readonly default?: Value;
}

/** NestJS injects the `LiveConfigService` into this hidden property of an instance. */
const SERVICE = Symbol('corral:live-config-service');
/**
 * NestJS injects a provider that every application has into this hidden property. Its setter therefore runs even without `CorralModule`,
 * and it runs after the setter of `SERVICE`.
 */
const CREATED = Symbol('corral:created');
/** The instances into which NestJS has injected the `LiveConfigService`. */
const bound = new WeakSet<object>();

/**
 * Reading the property returns the current value at the path. Without a value and a default it throws a `ConfigValueMissingError`.
 * A property of type `boolean`, `number` or `string` gets the value in that type; a release in which it cannot be converted is rejected.
 *
 * It works in providers and controllers of every scope, after the constructor. NestJS injects the `LiveConfigService` into a hidden property
 * whose setter defines one accessor for each decorated property. The accessors are on the instance, because class fields hide those of the prototype.
 *
 * Without `CorralModule`, as in a unit test, the property is writable, and NestJS gives it the default. After `new` it is an ordinary field.
 */
export function ConfigValue(path: string, options: ConfigValueOptions = {}): PropertyDecorator {
  return (prototype, property) => {
    if (typeof prototype === 'function') {
      throw new ConfigUsageError(`@ConfigValue('${path}') is on a static property of ${prototype.name}`);
    }
    const inherited = (prototype as Decorated)[PROPERTIES] ?? [];
    const properties = Object.hasOwn(prototype, PROPERTIES) ? inherited : [...inherited];
    properties.push({ property, path, options });
    Object.defineProperty(prototype, PROPERTIES, { value: properties, configurable: true });
    if (SERVICE in prototype) return;
    Inject(LiveConfigService)(prototype, SERVICE);
    Optional()(prototype, SERVICE);
    Object.defineProperty(prototype, SERVICE, { set: bindProperties, configurable: true });
    Inject(Reflector)(prototype, CREATED);
    Object.defineProperty(prototype, CREATED, { set: bindDefaults, configurable: true });
  };
}

const PROPERTIES = Symbol('corral:config-values');

interface Decorated {
  readonly [PROPERTIES]?: { property: string | symbol; path: string; options: ConfigValueOptions }[];
}

/** The values that the properties of a class read, with their types. */
export function declaredValuesOf(prototype: Decorated): DeclaredValue[] {
  return (prototype[PROPERTIES] ?? []).map(({ property, path, options }) => ({
    path,
    type: typeOf(prototype, property, options),
    default: options.default,
  }));
}

/** Returns the declared type of a property. Plain JavaScript has no type annotations, so there the type of the default is used. */
function typeOf(target: object, property: string | symbol, options: ConfigValueOptions): ScalarType | undefined {
  const designType: unknown = Reflect.getMetadata('design:type', target, property);
  return designType === undefined ? typeOfValue(options.default) : scalarTypeOf(designType);
}

function bindProperties(this: Decorated, service: LiveConfigService): void {
  bound.add(this);
  for (const { property, path, options } of this[PROPERTIES] ?? []) {
    const type = typeOf(this, property, options);
    const read = (): Value | undefined =>
      asDeclared(
        options.default === undefined ? service.getOrThrow(path) : service.get(path, options.default),
        type,
        path,
      );
    const { startReads } = service;
    let readIn: ConfigSnapshot | undefined;
    let value: Value | undefined;
    const get = (): Value | undefined => {
      if (startReads.isStarting) return isReadByFrameworkScan(get) ? startReads.unnoted(read) : read();
      // The path is parsed and the value converted once for each release, because a property is read in every request.
      if (readIn !== service.snapshot) [value, readIn] = [read(), service.snapshot];
      return value;
    };
    Object.defineProperty(this, property, { get, enumerable: true, configurable: true });
  }
}

function bindDefaults(this: Decorated, _reflector: Reflector): void {
  if (bound.has(this)) return;
  const { name } = this.constructor;
  log('warn', '@ConfigValue uses its defaults: the class has no CorralModule', { class: name });
  for (const { property, path, options } of this[PROPERTIES] ?? []) {
    let value: unknown = options.default ?? Reflect.get(this, property);
    const get = (): unknown => {
      if (value !== undefined) return value;
      throw new ConfigUsageError(
        `@ConfigValue('${path}') in ${name} has no default: import CorralModule, or assign a value`,
      );
    };
    Object.defineProperty(this, property, { get, set: (next: unknown) => (value = next), configurable: true });
  }
}

/** The functions of @nestjs/microservices and @nestjs/websockets that read every property of a class while they look for their decorators. */
const SCANS = /\bscanFor(?:Client|Server)Hooks\b/u;

/**
 * Tells whether NestJS itself is the caller of a getter. Such a read keeps no value, so it must not count as a read at the start. Only the
 * stack distinguishes that read from a spread by the application, which does keep the value. Capturing the stack is slow, so call this
 * function only while the application starts.
 */
function isReadByFrameworkScan(getter: () => unknown): boolean {
  const trace: { stack?: string } = {};
  Error.captureStackTrace(trace, getter);
  return SCANS.test(trace.stack?.split('\n', 2)[1] ?? '');
}
