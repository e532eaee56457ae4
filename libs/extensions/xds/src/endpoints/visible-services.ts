import { type Caller, mayDo } from '@corral/serving';
import type { MeshServices } from './mesh-services.js';

/** The lists of names that callers with the same grants see. A list is the same array until a service comes or goes. */
const lists = new WeakMap<ReadonlySet<string>, Map<string, readonly string[]>>();

/** The services that a caller may read. */
export class VisibleServices {
  readonly #services: MeshServices;
  readonly #caller: Caller;
  readonly #grants: string;

  constructor(services: MeshServices, caller: Caller) {
    this.#services = services;
    this.#caller = caller;
    this.#grants = JSON.stringify(caller.grants.map(({ services: prefix }) => prefix));
  }

  has(service: string): boolean {
    return this.#services.names.has(service) && this.#mayRead(service);
  }

  get names(): readonly string[] {
    const all = this.#services.names;
    const byGrants = lists.get(all) ?? new Map<string, readonly string[]>();
    lists.set(all, byGrants);
    const known = byGrants.get(this.#grants) ?? [...all].filter((service) => this.#mayRead(service));
    byGrants.set(this.#grants, known);
    return known;
  }

  #mayRead(service: string): boolean {
    return mayDo(this.#caller, 'reader', { kind: 'service', service });
  }
}
