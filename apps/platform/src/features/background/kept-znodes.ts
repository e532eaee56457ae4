import type { Client } from '@corral/client';
import { ACL_POLICY_PATH, decodeAclPolicy } from '@corral/client/internal';
import { nodeName, parentPath } from '@corral/model';
import type { Logger } from '@corral/primitives';

/**
 * Creates the znodes that services need and may not create, whenever one is missing: a service that was open before has a container, which goes with its
 * last instance.
 */
export class KeptZnodes {
  readonly #client: Client;
  readonly #logger: Logger;
  readonly #stop = new AbortController();

  constructor(client: Client, logger: Logger) {
    this.#client = client;
    this.#logger = logger;
  }

  async start(): Promise<void> {
    let following = new AbortController();
    const { signal } = this.#stop;
    for await (const znode of this.#client.watchData(ACL_POLICY_PATH, { signal })) {
      following.abort();
      following = new AbortController();
      if (znode !== undefined) this.#follow(znode.data, AbortSignal.any([signal, following.signal]));
    }
  }

  stop(): void {
    this.#stop.abort();
  }

  #follow(policy: Uint8Array, signal: AbortSignal): void {
    const kept = this.#keptPathsOf(policy);
    for (const parent of new Set(kept.map(parentPath))) {
      const paths = kept.filter((path) => parentPath(path) === parent);
      this.#keep(parent, paths, signal).catch((error: unknown) => {
        if (!signal.aborted) this.#logger('warn', 'failed to keep znodes', { parent, cause: String(error) });
      });
    }
  }

  #keptPathsOf(policy: Uint8Array): readonly string[] {
    try {
      return decodeAclPolicy(policy).keptPaths;
    } catch (error) {
      // It comes again when an operator has repaired it.
      this.#logger('error', 'failed to read ACL policy', { path: ACL_POLICY_PATH, cause: String(error) });
      return [];
    }
  }

  async #keep(parent: string, paths: readonly string[], signal: AbortSignal): Promise<void> {
    for await (const list of this.#client.watchChildren(parent, { signal })) {
      const present = new Set(list?.children);
      for (const path of paths) {
        if (present.has(nodeName(path))) continue;
        await this.#client.ensurePath(path, { mode: 'persistent', parents: 'persistent', signal });
      }
    }
  }
}
