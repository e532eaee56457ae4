import { isDeepStrictEqual } from 'node:util';
import type { ConfigSnapshot } from '@corral/live-config';
import { log } from '../nest-logging.js';
import type { ConfigIssue } from './config-errors.js';
import type { InjectedNamespace } from './injected-namespaces.js';
import type { LiveConfigService } from './live-config.service.js';

const REMEDY = 'read it through ConfigService, or list it in config.ignoreStartReads if no constructor copies from it';

/**
 * An object of `registerAs` that the application has injected by its key. NestJS creates it and its consumers from the environment, before any
 * release has arrived, so a constructor may have copied a value that no restart will ever replace. That cannot be seen. A release therefore changes
 * the object only if the application has said that it follows the namespace.
 */
export class InjectedObject {
  readonly #namespace: InjectedNamespace;
  readonly #read: (snapshot: ConfigSnapshot) => unknown;
  readonly #config: LiveConfigService;

  /** `read` returns what the object should hold under a release. */
  constructor(namespace: InjectedNamespace, read: (snapshot: ConfigSnapshot) => unknown, config: LiveConfigService) {
    const { consumer, name, object } = (this.#namespace = namespace);
    this.#read = read;
    this.#config = config;
    config.handlers.add({ name: `the injected namespace ${name}`, read, call: (values) => this.#write(values) });
    const wanted = read(config.snapshot);
    if (isDeepStrictEqual(wanted, { ...object })) return;
    // A start is never refused for this, because the earlier releases that it would fall back to may be months old.
    this.#write(wanted);
    if (config.startReads.isFollowed(name)) return;
    config.markUnconfirmed();
    const message =
      'a namespace was injected by its key before its release arrived, so a constructor may have its old values';
    log('warn', message, { namespace: name, consumer, remedy: REMEDY });
  }

  issuesWith(snapshot: ConfigSnapshot): ConfigIssue[] {
    const { consumer, name } = this.#namespace;
    const { snapshot: running, startReads } = this.#config;
    if (startReads.isFollowed(name) || isDeepStrictEqual(this.#read(snapshot), this.#read(running))) return [];
    return [{ path: name, message: `may not reach ${consumer}, which injects it by its registerAs key; ${REMEDY}` }];
  }

  #write(values: unknown): void {
    const { object } = this.#namespace;
    if (typeof values !== 'object' || values === null) return;
    for (const key of Object.keys(object)) if (!Object.hasOwn(values, key)) Reflect.deleteProperty(object, key);
    for (const [key, value] of Object.entries(values)) Reflect.set(object, key, value);
  }
}
