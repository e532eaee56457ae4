import { isListedWhole, type ResourceType } from './resource-type.js';

/** A resource with a version that changes whenever its content does. */
export interface VersionedResource {
  readonly name: string;
  readonly version: string;
  /** For a cluster, the name of its endpoints. The default is the cluster's own name. */
  readonly endpoints?: string | undefined;
  /** For the routes of proxyless gRPC, the clusters that they name. */
  readonly clusters?: readonly string[] | undefined;
}

/** Provides the resources that one proxy can get. */
export interface ResourceSource<R extends VersionedResource> {
  /** Returns the resources for a proxy that asks for all of a kind. */
  all(type: ResourceType): readonly R[];
  /** Returns a resource by name, or `undefined` if there is no such resource. */
  get(type: ResourceType, name: string): R | undefined;
  /** Returns the same routes, extended so that they name these clusters without sending any request to them. */
  warming(routes: R, clusters: readonly string[]): R;
}

/** What a proxy has to be told. */
export interface ResourceChanges<R> {
  readonly changed: readonly R[];
  readonly removed: readonly string[];
}

const WILDCARD = '*';

/** The resources of one kind that a proxy follows, and what it was last sent of each. */
export class Subscription<R extends VersionedResource> {
  readonly type: ResourceType;
  readonly #names = new Set<string>();
  /** `undefined`: the proxy knows that there is none. */
  readonly #sent = new Map<string, R | undefined>();
  /** The versions that the proxy brought along from its last stream. */
  readonly #brought = new Map<string, string>();
  readonly #touched = new Set<string>();
  #isWildcard = false;
  #isAllTouched = true;
  #owesAnswer = true;

  constructor(type: ResourceType) {
    this.type = type;
  }

  get isWildcard(): boolean {
    return this.#isWildcard;
  }

  /** How many names are kept: a proxy that reads no answer may also follow and drop ever new ones. */
  get nameCount(): number {
    return Math.max(this.#names.size, this.#touched.size);
  }

  /** What the proxy has, as far as it accepted it. */
  get sent(): readonly R[] {
    return [...this.#sent.values()].filter((resource) => resource !== undefined);
  }

  /** What the proxy was last sent by this name. */
  sentBy(name: string): R | undefined {
    return this.#sent.get(name);
  }

  isFollowing(name: string): boolean {
    return this.#names.has(name);
  }

  /** The proxy wants all resources of the kind. */
  followAll(): void {
    this.#isWildcard = true;
    this.touchAll();
  }

  /** The names are all that the proxy wants from now on. */
  follow(names: readonly string[]): void {
    const wanted = new Set(names);
    for (const name of this.#names) if (!wanted.has(name)) this.drop(name);
    for (const name of wanted) if (!this.#names.has(name)) this.add(name);
  }

  /** The proxy wants a resource, and is sent it even if it had it before. */
  add(name: string): void {
    if (name === WILDCARD) {
      if (!this.#isWildcard) this.followAll();
      return;
    }
    this.#names.add(name);
    this.resend(name);
  }

  /** The proxy has a resource from its last stream. */
  bring(name: string, version: string): void {
    this.#brought.set(name, version);
  }

  /** The proxy forgets a resource. */
  drop(name: string): void {
    if (name === WILDCARD) this.#isWildcard = false;
    this.#names.delete(name);
    this.#sent.delete(name);
    // A proxy that follows all is to have it nevertheless.
    if (this.#isWildcard) this.#touched.add(name);
  }

  /** The proxy is sent the resource once more. */
  resend(name: string): void {
    this.#sent.delete(name);
    this.#touched.add(name);
    this.#owesAnswer = true;
  }

  /** The resource may have changed. */
  touch(name: string): void {
    if (this.#isWildcard || this.#names.has(name)) this.#touched.add(name);
  }

  touchAll(): void {
    this.#isAllTouched = true;
  }

  /**
   * What the proxy has to be told now; `undefined` when there is nothing. What it returns counts as sent. With `keepsRemoved` the proxy
   * keeps for now what no longer exists.
   */
  take(source: ResourceSource<R>, keepsRemoved: boolean): ResourceChanges<R> | undefined {
    if (!this.#isAllTouched && this.#touched.size === 0) return undefined;
    const present = this.#present(source);
    const changed: R[] = [];
    const removed: string[] = [];
    let isKeeping = false;
    for (const [name, resource] of present) {
      const before = this.#sent.get(name);
      const brought = this.#brought.get(name);
      if (resource !== undefined) {
        if (before?.version === resource.version) continue;
        this.#sent.set(name, resource);
        if (brought !== resource.version) changed.push(resource);
      } else {
        const hasIt = before !== undefined || brought !== undefined;
        const isAskedFor = this.#names.has(name);
        if (!hasIt && (!isAskedFor || this.#sent.has(name))) continue;
        if (hasIt && keepsRemoved) {
          isKeeping = true;
          continue;
        }
        removed.push(name);
        if (isAskedFor) this.#sent.set(name, undefined);
        else this.#sent.delete(name);
      }
      this.#brought.delete(name);
    }
    this.#touched.clear();
    this.#isAllTouched = isKeeping;
    if (changed.length === 0 && removed.length === 0 && !this.#owesAnswer) return undefined;
    this.#owesAnswer = false;
    return { changed, removed };
  }

  /** What there is now of everything that may have changed. */
  #present(source: ResourceSource<R>): Map<string, R | undefined> {
    const present = new Map<string, R | undefined>();
    if (this.#isAllTouched) {
      for (const name of this.#sent.keys()) present.set(name, undefined);
      for (const name of this.#brought.keys()) present.set(name, undefined);
    }
    if (this.#isWildcard) {
      for (const name of this.#touched) present.set(name, undefined);
      for (const resource of source.all(this.type)) present.set(resource.name, resource);
    }
    for (const name of this.#isAllTouched ? this.#names : this.#touched) {
      if (this.#names.has(name)) present.set(name, source.get(this.type, name));
    }
    return present;
  }

  /** The resources of a state-of-the-world answer: the proxy drops clusters and listeners that are not in it. */
  stateOfTheWorld({ changed }: ResourceChanges<R>): readonly R[] {
    return isListedWhole(this.type) ? this.sent : changed;
  }
}
