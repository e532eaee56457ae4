/**
 * A probe that gets no answer may be the fault of the platform that sent it, as when a firewall lacks a new host. So that platform, the
 * *owner* of the instance, only reports the silence. A second platform then probes the instance too, and writes the verdicts until the
 * owner's probes pass again. An instance therefore fails by silence only if two platforms cannot reach it.
 */
import type { Timers } from '@corral/client';
import type { PlatformDescription, PlatformMembership } from '@corral/presence';

/** These limits keep a report small. A platform with more silent instances hands all of its own over. */
const SILENT_MAX = 500;
const UNREACHED_MAX = 20;
/** Changes within this time share one write. */
const REPORT_DELAY_MS = 50;
const RETRY_MS = 1000;

/** `disputed` means that the silence has lasted for so long that the second platform must have had an answer. */
export type Silence = 'disputed' | 'silent';

export interface ProbeReport {
  /** The instances, as `service/id`, that do not answer this platform. */
  readonly silentInstances?: readonly string[];
  /** Some of those, which answer another platform. */
  readonly unreachedInstances?: readonly string[];
  /** Whether the platform hands all its instances over. */
  readonly doubtsProbes?: boolean;
}

export class Witnesses {
  readonly #membership: PlatformMembership;
  readonly #timers: Timers;
  /** The silent checks of each instance that this platform owns. */
  readonly #own = new Map<string, Map<object, Silence>>();
  #others = new Map<string, ReadonlySet<string>>();
  #trusted: readonly string[] = [];
  #reportTimer: unknown;

  constructor(membership: PlatformMembership, timers: Timers) {
    this.#membership = membership;
    this.#timers = timers;
  }

  /** The platform that writes the verdicts on an instance. */
  judgeOf(key: string): string | undefined {
    const membership = this.#membership;
    const owner = membership.ownerOf(key);
    if (owner === undefined || this.#trusted.length === 0) return owner;
    if (!this.#trusted.includes(owner)) return membership.ownerOf(key, this.#trusted);
    if ((owner === membership.id ? this.#own : this.#others.get(owner))?.has(key) !== true) return owner;
    const witnesses = this.#trusted.filter((id) => id !== owner && (id === membership.id || this.#others.has(id)));
    // A platform on the owner's machine is behind the same firewall.
    const elsewhere = witnesses.filter((id) => this.#machineOf(id) !== this.#machineOf(owner));
    return membership.ownerOf(key, elsewhere) ?? membership.ownerOf(key, witnesses) ?? owner;
  }

  #machineOf(id: string): string {
    return String((this.#membership.reportOf(id) as Partial<PlatformDescription>)?.name ?? id).replace(/:\d+$/, '');
  }

  /** Records the state of one check. `undefined` means that it has passed or ended, or is no longer this platform's own. */
  note(key: string, check: object, silence: Silence | undefined): void {
    if (this.#own.get(key)?.get(check) === silence) return;
    const checks = this.#own.get(key) ?? new Map<object, Silence>();
    if (silence === undefined) checks.delete(check);
    else checks.set(check, silence);
    if (checks.size === 0) this.#own.delete(key);
    else this.#own.set(key, checks);
    this.report(REPORT_DELAY_MS);
  }

  report(delayMs: number): void {
    this.#reportTimer ??= this.#timers.setTimeout(() => {
      this.#reportTimer = undefined;
      const keys = [...this.#own.keys()];
      const isDisputed = (key: string): boolean => [...this.#own.get(key)!.values()].includes('disputed');
      const report: ProbeReport = {
        silentInstances: keys.slice(0, SILENT_MAX),
        unreachedInstances: keys.filter(isDisputed).slice(0, UNREACHED_MAX),
        doubtsProbes: keys.length > SILENT_MAX,
      };
      this.#membership.report(report).catch(() => this.#membership.isCurrent && this.report(RETRY_MS));
    }, delayMs);
  }

  stop(): void {
    this.#timers.clearTimeout(this.#reportTimer);
    this.#reportTimer = undefined;
  }

  /** Reads the reports again, and returns the instances whose judge may have changed. */
  update(): readonly string[] | 'all' {
    const membership = this.#membership;
    const [trusted, others] = [this.#trusted, this.#others];
    const reportOf = (id: string): ProbeReport => membership.reportOf(id) ?? {};
    this.#trusted = membership.living.filter((id) => reportOf(id).doubtsProbes !== true);
    this.#others = new Map();
    for (const id of membership.living) {
      const { silentInstances } = reportOf(id);
      if (Array.isArray(silentInstances)) this.#others.set(id, new Set(silentInstances.map(String)));
    }
    if (trusted.join() !== this.#trusted.join() || [...others.keys()].join() !== [...this.#others.keys()].join())
      return 'all';
    return [...this.#others].flatMap(([id, now]) => {
      const before = others.get(id)!;
      return [...now, ...before].filter((key) => now.has(key) !== before.has(key));
    });
  }
}
