import { type Client, NoAuthError } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { NO_SESSION } from '@corral/primitives';
import type { ServiceView } from '../watch/service-view.js';
import { decodeLeaseRecord } from './lease-record.js';
import type { RegistrationRef } from './lease-table.js';

/** Reads that are under way at once. */
const BATCH = 500;

type LeaseIdsByInstance = ReadonlyMap<string, readonly string[]>;

const keyOf = ({ service, id }: RegistrationRef): string => `${service}/${id}`;

/**
 * Finds the leases of an instance that is not listed. Earlier releases wrote a leased instance as an ephemeral, so it goes with its keeper's
 * session while its record stays, and records are named by lease only.
 *
 * A search lists all records. Its result holds until platforms come or go: a platform leaves their list before or with its session, and
 * writes no instance afterwards.
 */
export class EphemeralLeases {
  readonly #client: Client;
  readonly #leasesPath: string;
  readonly #views: () => Promise<readonly ServiceView[]>;
  #search: Promise<LeaseIdsByInstance> | undefined;

  constructor(client: Client, leasesPath: string, views: () => Promise<readonly ServiceView[]>) {
    this.#client = client;
    this.#leasesPath = leasesPath;
    this.#views = views;
  }

  platformsChanged(): void {
    this.#search = undefined;
  }

  /** The leases that may have outlived this instance. They may have ended since. */
  async of(instance: RegistrationRef): Promise<readonly string[]> {
    const search = (this.#search ??= this.#searchAll());
    try {
      return (await search).get(keyOf(instance)) ?? [];
    } catch (error) {
      if (this.#search === search) this.#search = undefined;
      throw error;
    }
  }

  async #searchAll(): Promise<LeaseIdsByInstance> {
    const views = await this.#views();
    const unlisted = new Set(await this.#listRecords());
    const found = new Map<string, readonly string[]>();
    const add = (instance: RegistrationRef, leaseId: string): void =>
      void found.set(keyOf(instance), [...(found.get(keyOf(instance)) ?? []), leaseId]);
    for (const view of views) {
      for (const { service, id, lease } of view.instances) {
        if (lease === undefined || !unlisted.delete(lease.leaseId)) continue;
        if (view.statOf(id)?.ephemeralOwner !== NO_SESSION) add({ service, id }, lease.leaseId);
      }
    }
    const read = async (leaseId: string): Promise<void> => {
      const znode = await this.#client.getOrUndefined(`${this.#leasesPath}/${leaseId}`).catch((error: unknown) => {
        // One foreign znode must not fail every search.
        if (error instanceof NoAuthError) return undefined;
        throw error;
      });
      const record = znode && decodeLeaseRecord(znode.data);
      if (record !== undefined) add(record.instance, leaseId);
    };
    const unread = [...unlisted];
    for (let start = 0; start < unread.length; start += BATCH) {
      await Promise.all(unread.slice(start, start + BATCH).map(read));
    }
    return found;
  }

  #listRecords(): Promise<string[]> {
    return this.#client.children(this.#leasesPath).catch(noneIfMissing);
  }
}
