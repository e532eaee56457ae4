import { reportableCheck, storeReport, writeResult } from '@corral/api/internal';
import { CallTimeoutError, type Client } from '@corral/client';
import type { Logger } from '@corral/primitives';
import type { CheckReport, CheckState, Registry, ServiceInstance, ServiceView } from '@corral/registry';
import {
  isSameResult,
  lapsedResult,
  reportedResult,
  RESULT_AGE_MS_MAX,
  resultNamed,
  subjectOf,
  type TtlCheck,
  ttlOf,
} from '@corral/registry/internal';
import { CheckLeases } from './check-leases.js';

const RETRY_MS = 1000;

/** A TTL check whose reports this platform has received. */
interface ReceivedCheck {
  readonly key: string;
  readonly view: ServiceView;
  instance: ServiceInstance;
  check: TtlCheck;
  /**
   * The result that this platform wrote last. It is absent during a write and after a failed one, because the view may then be behind the
   * ensemble.
   */
  written: CheckState | undefined;
  /** The writes of a check run one after another, so that the last report wins. */
  writes: Promise<unknown>;
}

/**
 * Receives the reports of TTL checks at a platform. Each platform adds itself once to `heardBy` of the result, and removes itself when it
 * has had no report for a TTL. The last platform to remove itself makes the check fail. An unchanged report therefore costs no write,
 * however a load balancer spreads the reports.
 */
export class CheckReports {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #logger: Logger;
  readonly #leases: CheckLeases;
  readonly #heard = new Map<string, ReceivedCheck>();

  /** `isBehind` says whether requests are waiting for this process, unread. Reports may be among them. */
  constructor(client: Client, registry: Registry, logger: Logger, isBehind?: () => boolean) {
    this.#client = client;
    this.#registry = registry;
    this.#logger = logger;
    this.#leases = new CheckLeases(client, client.lifetime.host.clock, isBehind);
  }

  /**
   * @param checkWanted throws if the caller has given up, as one has whose request was held up in the network
   * @returns `undefined` if the report was answered from memory
   * @throws InvalidInstanceError, InstanceExistsError
   */
  report(
    instance: ServiceInstance,
    name: string,
    report: CheckReport,
    checkWanted?: () => void,
  ): Promise<void> | undefined {
    const { membership } = this.#registry;
    const checkFresh = this.#freshnessCheck(name, checkWanted);
    // Without a current membership, the other platforms would not count this one as alive, so it cannot put its id into `heardBy`.
    if (!membership.isCurrent)
      return storeReport(this.#client, this.#registry, instance, name, { ...report, checkFresh });
    const check = reportableCheck(instance, name);
    const result = reportedResult(name, report);
    const heard = this.#trackCheck(instance, check);
    const stored = resultNamed(heard.view.healthRecordOf(instance.id)?.checks, name);
    const isStored = isSameResult(heard.written, result) && isSameResult(stored, result);
    const heardBy = stored?.heardBy ?? [];
    // A dead platform in `heardBy` requires a write, because it would keep the check passing for a second TTL after the last report.
    if (isStored && heardBy.includes(membership.id) && heardBy.every((id) => membership.living.includes(id)))
      return undefined;
    heard.written = undefined;
    const writing: Promise<void> = this.#enqueueWrite(heard, async () => {
      await writeResult(this.#client, this.#registry.layout, instance, name, (present) => {
        checkFresh();
        const others = isSameResult(present, result) ? (present?.heardBy ?? []) : [];
        return { ...result, heardBy: membership.living.filter((id) => id === membership.id || others.includes(id)) };
      });
      if (heard.writes === writing) heard.written = result;
    });
    return writing;
  }

  close(): void {
    this.#leases.close();
    for (const heard of this.#heard.values()) this.#forget(heard);
  }

  /** A report that has waited through an outage must not overwrite what its process has since reported to another platform. */
  #freshnessCheck(name: string, checkWanted: (() => void) | undefined): () => void {
    const { clock } = this.#client.lifetime.host;
    const receivedAtMs = clock.nowMs();
    return () => {
      checkWanted?.();
      if (clock.nowMs() - receivedAtMs > RESULT_AGE_MS_MAX)
        throw new CallTimeoutError(`report check ${name}`, RESULT_AGE_MS_MAX);
    };
  }

  #trackCheck(instance: ServiceInstance, check: TtlCheck): ReceivedCheck {
    const key = `${instance.service}/${instance.id}/${check.name}`;
    let heard = this.#heard.get(key);
    if (heard === undefined) {
      const view = this.#registry.observe(instance.service);
      heard = { key, view, instance, check, written: undefined, writes: Promise.resolve() };
      this.#heard.set(key, heard);
    }
    heard.instance = instance;
    heard.check = check;
    this.#wait(heard, ttlOf(check));
    return heard;
  }

  #enqueueWrite(heard: ReceivedCheck, write: () => Promise<void>): Promise<void> {
    const writing = heard.writes.then(write, write);
    heard.writes = writing;
    return writing;
  }

  #wait(heard: ReceivedCheck, delayMs: number): void {
    if (this.#heard.get(heard.key) === heard) this.#leases.renew(heard.key, delayMs, () => void this.#expire(heard));
  }

  async #expire(heard: ReceivedCheck): Promise<void> {
    try {
      heard.written = undefined;
      await this.#enqueueWrite(heard, () => this.#withdraw(heard));
      // A report that has arrived during the write has renewed the check.
      if (this.#leases.hasLapsed(heard.key)) this.#forget(heard);
    } catch (error) {
      this.#logger('warn', 'failed to expire check, will retry', { check: heard.key, cause: String(error) });
      if (this.#leases.hasLapsed(heard.key)) this.#wait(heard, RETRY_MS);
    }
  }

  async #withdraw({ check, instance, view }: ReceivedCheck): Promise<void> {
    const { layout, membership } = this.#registry;
    const current = view.instance(instance.id);
    if (current === undefined || subjectOf(current) !== subjectOf(instance)) return;
    await writeResult(this.#client, layout, current, check.name, (present) => {
      if (present?.heardBy?.includes(membership.id) !== true) return undefined;
      const heardBy = present.heardBy.filter((id) => id !== membership.id);
      return heardBy.length === 0 ? lapsedResult(check) : { ...present, heardBy };
    });
  }

  #forget(heard: ReceivedCheck): void {
    this.#leases.forget(heard.key);
    this.#heard.delete(heard.key);
    heard.view.close();
  }
}
