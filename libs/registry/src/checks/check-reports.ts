import type { Client, Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { InstanceExistsError } from '../errors.js';
import { subjectOf } from '../health/health-record.js';
import type { CheckReport, CheckState, ServiceInstance } from '../instance/instance.js';
import type { Registry } from '../registry.js';
import type { ServiceView } from '../watch/service-view.js';
import {
  isSameResult,
  lapsedResult,
  reportedResult,
  resultNamed,
  timesItself,
  type TtlCheck,
  ttlCheckOf,
  ttlOf,
} from './check-results.js';
import { ConnectedClock } from './connected-clock.js';
import { writeResult } from './write-result.js';

const RETRY_MS = 1000;

/** A TTL check whose reports this platform has received. */
interface Heard {
  readonly key: string;
  readonly view: ServiceView;
  instance: ServiceInstance;
  check: TtlCheck;
  /** By the connected clock. */
  atMs: number;
  /** Absent while a write is under way, and after one has failed: the view may then be behind the ensemble. */
  written: CheckState | undefined;
  /** One after the other, so that the last report wins. */
  writes: Promise<unknown>;
  timer: unknown;
}

/**
 * Stores one report about an instance without a session. Its time is kept by the platform that checks the instance.
 * @throws InvalidInstanceError, InstanceExistsError
 */
export async function storeReport(
  client: Client,
  registry: Registry,
  instance: ServiceInstance,
  name: string,
  report: CheckReport,
): Promise<void> {
  reportableCheck(instance, name);
  const result = { ...reportedResult(name, report), heardBy: [client.lifetime.host.newId()] };
  await writeResult(client, registry.layout, instance, name, () => result);
}

function reportableCheck(instance: ServiceInstance, name: string): TtlCheck {
  if (!timesItself(instance)) return ttlCheckOf(instance, name);
  throw new InstanceExistsError(
    instance.service,
    instance.id,
    'it has a session, so only its own process can report its checks',
  );
}

/**
 * Takes reports of TTL checks at a platform. Each platform enters itself once in `heardBy` of the result, and takes itself out when it has had
 * no report for a TTL; the last one to do so makes the check fail. So an unchanged report costs no write, however a load balancer spreads them.
 */
export class CheckReports {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #logger: Logger;
  readonly #timers: Timers;
  readonly #clock: ConnectedClock;
  readonly #heard = new Map<string, Heard>();

  constructor(client: Client, registry: Registry, logger: Logger) {
    this.#client = client;
    this.#registry = registry;
    this.#logger = logger;
    this.#timers = client.lifetime.host.clock;
    this.#clock = new ConnectedClock(client, this.#timers);
  }

  /** `undefined`: the report was answered from memory. @throws InvalidInstanceError, InstanceExistsError */
  report(instance: ServiceInstance, name: string, report: CheckReport): Promise<void> | undefined {
    const { membership } = this.#registry;
    // The others would not take this platform for a living one.
    if (!membership.isCurrent) return storeReport(this.#client, this.#registry, instance, name, report);
    const check = reportableCheck(instance, name);
    const result = reportedResult(name, report);
    const heard = this.#hear(instance, check);
    const stored = resultNamed(heard.view.healthRecordOf(instance.id)?.checks, name);
    const isStored = isSameResult(heard.written, result) && isSameResult(stored, result);
    const heardBy = stored?.heardBy ?? [];
    // A platform that has gone would keep the check passing for a second TTL after the last report.
    if (isStored && heardBy.includes(membership.id) && heardBy.every((id) => membership.living.includes(id)))
      return undefined;
    heard.written = undefined;
    const writing: Promise<void> = this.#inTurn(heard, async () => {
      await writeResult(this.#client, this.#registry.layout, instance, name, (present) => {
        const others = isSameResult(present, result) ? (present?.heardBy ?? []) : [];
        return { ...result, heardBy: membership.living.filter((id) => id === membership.id || others.includes(id)) };
      });
      if (heard.writes === writing) heard.written = result;
    });
    return writing;
  }

  close(): void {
    this.#clock.close();
    for (const heard of this.#heard.values()) this.#forget(heard);
  }

  #hear(instance: ServiceInstance, check: TtlCheck): Heard {
    const key = `${instance.service}/${instance.id}/${check.name}`;
    const atMs = this.#clock.nowMs();
    let heard = this.#heard.get(key);
    const isTimed = heard !== undefined && ttlOf(heard.check) <= ttlOf(check);
    if (heard === undefined) {
      const view = this.#registry.observe(instance.service);
      heard = { key, view, instance, check, atMs, written: undefined, writes: Promise.resolve(), timer: undefined };
      this.#heard.set(key, heard);
    }
    heard.instance = instance;
    heard.check = check;
    heard.atMs = atMs;
    if (!isTimed) this.#wait(heard, ttlOf(check));
    return heard;
  }

  #inTurn(heard: Heard, write: () => Promise<void>): Promise<void> {
    const writing = heard.writes.then(write, write);
    heard.writes = writing;
    return writing;
  }

  #wait(heard: Heard, delayMs: number): void {
    this.#timers.clearTimeout(heard.timer);
    if (this.#heard.get(heard.key) === heard)
      heard.timer = this.#timers.setTimeout(() => void this.#expire(heard), delayMs);
  }

  async #expire(heard: Heard): Promise<void> {
    const leftMs = (): number => this.#clock.delayUntil(heard.atMs + ttlOf(heard.check));
    try {
      if (leftMs() === 0) {
        heard.written = undefined;
        await this.#inTurn(heard, () => this.#withdraw(heard));
      }
      if (leftMs() === 0) this.#forget(heard);
      else this.#wait(heard, leftMs());
    } catch (error) {
      this.#logger('warn', 'failed to expire check, will retry', { check: heard.key, cause: String(error) });
      this.#wait(heard, RETRY_MS);
    }
  }

  async #withdraw({ check, instance, view }: Heard): Promise<void> {
    const { layout, membership } = this.#registry;
    const current = view.instance(instance.id);
    if (current === undefined || subjectOf(current) !== subjectOf(instance)) return;
    await writeResult(this.#client, layout, current, check.name, (present) => {
      if (present?.heardBy?.includes(membership.id) !== true) return undefined;
      const heardBy = present.heardBy.filter((id) => id !== membership.id);
      return heardBy.length === 0 ? lapsedResult(check) : { ...present, heardBy };
    });
  }

  #forget(heard: Heard): void {
    this.#timers.clearTimeout(heard.timer);
    this.#heard.delete(heard.key);
    heard.view.close();
  }
}
