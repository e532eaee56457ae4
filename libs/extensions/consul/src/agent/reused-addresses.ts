import { Registry } from '@corral/registry';
import { isSignOfLife, LOCAL_NAMES, periodMsOf } from '@corral/registry/internal';
import { Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import type { ConsulCall } from '../http/consul-call.js';
import { type AgentService, instanceKeyOf } from './agent-index.js';
import { HostEvidence } from './host-evidence.js';
import { mayUse } from './own-services.js';
import type { ServiceDefinition } from './service-definition.js';
import { ConsulPlatform, Ensemble } from '../platform.js';

/** A new process may answer the probes of its predecessor for this long before it registers. */
const DOUBT_MS = 120_000;

/** A period in which an instance was down, as this platform has seen it. The times are on its monotonic clock. */
interface Absence {
  readonly sinceMs: number;
  /** The instance's `confirmedAtMs` when the absence began. Another value means that its process has registered it again. */
  readonly confirmedAtMs: number | undefined;
  wasUnreachable: boolean;
  /** The instance had never passed one of its checks, so it was starting and not dying. */
  wasStarting: boolean;
  /** No check showed a sign of life at some time of the absence, so any report that counts now has arrived since. */
  hadNoReport: boolean;
  endedAtMs: number | undefined;
}

/**
 * An address is no identity: when a dead pod's address goes to another pod, that one answers the dead pod's probes. Only a registration
 * tells this from the end of a network fault, so a new instance takes the place of one that was absent at its address and port.
 */
@Injectable()
export class ReusedAddresses {
  /** The last absence of each present instance, keyed by service and id. */
  readonly #absences = new Map<string, Absence>();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly catalog: Catalog,
    private readonly evidence: HostEvidence,
    private readonly platform: ConsulPlatform,
  ) {
    catalog.agents.onChange((key, entry) => this.#changed(key, entry));
  }

  /** Returns the `confirmedAtMs` of a repeated registration. It moves only for an absent instance, so that others cost no change. */
  confirm(entry: AgentService): number | undefined {
    return this.#openAbsenceOf(entry) === undefined
      ? entry.record.confirmedAtMs
      : Math.round(this.ensemble.clock.wallClockMs());
  }

  /** Removes the absent instances whose port, or the id of whose check, a new instance has taken at their address. Returns whether there were any. */
  async removeDisplaced(call: ConsulCall, { checks, spec }: ServiceDefinition): Promise<boolean> {
    if (LOCAL_NAMES.has(spec.address)) return false;
    const absent = this.catalog.agents
      .atAddress(spec.address)
      .filter(({ instance }) => instance.service !== spec.service || instance.id !== spec.id)
      // Anyone can name an address, so only a request from that address is evidence against the instance of another team.
      .filter(
        (entry) => (call.address === spec.address || mayUse(call.caller, 'change', entry)) && this.#isAbsent(entry),
      );
    const onPort = absent.filter(({ instance }) => spec.port !== undefined && instance.port === spec.port);
    const ofService = onPort.filter(({ instance }) => instance.service === spec.service);
    const withCheck = absent.filter(
      ({ record }) =>
        record.node === call.node && record.checks.some(({ id }) => checks.some(({ extras }) => extras.id === id)),
    );
    // If the service had this port before, the same program is back, and the other names that it has there are still right.
    // Several services on one port are behind a reverse proxy, where a further name is no sign of another owner.
    const others = this.catalog.agents
      .atAddress(spec.address)
      .filter(({ instance }) => instance.port === spec.port && instance.service !== spec.service);
    const isShared = new Set(others.map(({ instance }) => instance.service)).size > 1;
    const displaced = new Set([...(ofService.length > 0 || isShared ? ofService : onPort), ...withCheck]);
    for (const { instance } of displaced) {
      const { id, service } = instance;
      if (await this.registry.deregisterStatic(service, id, { signal: this.ensemble.deadline() }))
        this.platform.log.info({ service, id, successor: spec.id }, 'deregistered instance whose address was reused');
    }
    return displaced.size > 0;
  }

  #isAbsent(entry: AgentService): boolean {
    const absence = this.#openAbsenceOf(entry);
    if (absence === undefined) return false;
    const { instance, record } = entry;
    const results = this.catalog.resultsOf(instance);
    // A report names its instance, unlike the answer to a probe. One whose TTL is shorter than the absence must have arrived since.
    const absentMs = this.ensemble.clock.nowMs() - absence.sinceMs;
    const hasReported = (instance.checks ?? []).some(
      (check) =>
        check.kind === 'ttl' &&
        (absence.hadNoReport || periodMsOf(check) < absentMs) &&
        isSignOfLife(results.find(({ name }) => name === check.name)),
    );
    if (hasReported) return false;
    if (absence.wasUnreachable) return true;
    // A process on a host that has never left may only be restarting, so it must have asked to be removed when it fails.
    return !absence.wasStarting && record.checks.some(({ deregisterAfterMs }) => deregisterAfterMs !== undefined);
  }

  /** Returns the absence that lasts or has just ended, unless the instance has been registered again since it began. */
  #openAbsenceOf({ instance, record }: AgentService): Absence | undefined {
    const absence = this.#absences.get(instanceKeyOf(instance));
    if (absence === undefined || absence.confirmedAtMs !== record.confirmedAtMs) return undefined;
    return this.ensemble.clock.nowMs() - (absence.endedAtMs ?? Infinity) < DOUBT_MS ? absence : undefined;
  }

  #changed(key: string, entry: AgentService | undefined): void {
    if (entry === undefined) return void this.#absences.delete(key);
    const nowMs = this.ensemble.clock.nowMs();
    const last = this.#absences.get(key);
    const lasting = last?.endedAtMs === undefined ? last : undefined;
    if (!this.evidence.isDown(entry)) {
      if (lasting !== undefined) lasting.endedAtMs = nowMs;
      return;
    }
    const absence = lasting ?? {
      sinceMs: nowMs,
      confirmedAtMs: entry.record.confirmedAtMs,
      hadNoReport: false,
      wasUnreachable: false,
      wasStarting: false,
      endedAtMs: undefined,
    };
    absence.wasUnreachable ||= entry.instance.hostProblem?.state === 'unreachable';
    const results = this.catalog.resultsOf(entry.instance);
    absence.wasStarting ||= results.some(({ isNew }) => isNew === true);
    absence.hadNoReport ||= !results.some(isSignOfLife);
    this.#absences.set(key, absence);
  }
}
