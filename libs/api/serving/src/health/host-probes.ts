import type { Timers } from '@corral/client';
import type { ServiceInstance } from '@corral/registry';
import { CheckDeniedError, type Probe, withProbeDeadline } from '@corral/registry/internal';

const TIMEOUT_MS = 2000;
/** Instances with the same address and port share an outcome for this long. A silent host is probed again sooner. */
const SHARED_MS = { answer: 5000, silence: 1000 };
/** An instance without a port is probed on the port of the discard service, where a living host refuses the connection. */
const DISCARD_PORT = 9;

/**
 * `answered` means that the port has accepted the connection, and `refused` that only the host has answered. `forbidden` means that the
 * rules for probes exclude the address, and `postponed` that a rate limit has held the probe back.
 */
export type HostOutcome = 'answered' | 'refused' | 'silent' | 'forbidden' | 'postponed';

interface Recent {
  readonly outcome: Promise<HostOutcome>;
  untilMs: number;
}

/** Finds out whether the hosts of instances are alive. A host that refuses a connection has answered, just as one that accepts it. */
export class HostProbes {
  readonly #tcp: Probe;
  readonly #timers: Timers;
  /** The oldest probe comes first. */
  readonly #recent = new Map<string, Recent>();
  readonly #underWay = new Set<AbortController>();

  constructor(tcp: Probe, timers: Timers) {
    this.#tcp = tcp;
    this.#timers = timers;
  }

  /** Probes the host of an instance, or reuses a recent outcome. The promise never rejects. */
  probe(instance: ServiceInstance): Promise<HostOutcome> {
    const nowMs = this.#timers.nowMs();
    for (const [place, { untilMs }] of this.#recent) {
      if (untilMs > nowMs) break;
      this.#recent.delete(place);
    }
    const port = hostPortOf(instance);
    const place = `${instance.address} ${port}`;
    const known = this.#recent.get(place);
    if (known !== undefined && known.untilMs > nowMs) return known.outcome;
    const recent: Recent = { outcome: this.#connect(instance, port), untilMs: Infinity };
    this.#recent.delete(place);
    this.#recent.set(place, recent);
    return recent.outcome.then((outcome) => {
      recent.untilMs = nowMs + (outcome === 'answered' || outcome === 'refused' ? SHARED_MS.answer : SHARED_MS.silence);
      return outcome;
    });
  }

  close(): void {
    for (const probe of this.#underWay) probe.abort();
  }

  async #connect(instance: ServiceInstance, port: number): Promise<HostOutcome> {
    const ended = new AbortController();
    this.#underWay.add(ended);
    try {
      await withProbeDeadline({ timeoutMs: TIMEOUT_MS, timers: this.#timers, signal: ended.signal }, (limit) =>
        this.#tcp({ instance, check: { kind: 'tcp', port }, ...limit }),
      );
      return 'answered';
    } catch (error) {
      if (error instanceof CheckDeniedError) return error.isTemporary ? 'postponed' : 'forbidden';
      return isRefusal(error) ? 'refused' : 'silent';
    } finally {
      this.#underWay.delete(ended);
    }
  }
}

/** A host is probed at the instance's own port, because a firewall is most likely to let that one through. */
export function hostPortOf({ port, sslPort }: ServiceInstance): number {
  return port ?? sslPort ?? DISCARD_PORT;
}

/** Says whether a host has refused a connection. Node tries each address of a name, and then reports all errors together. */
export function isRefusal(error: unknown): boolean {
  const { code, errors } = Object(error) as { code?: unknown; errors?: unknown };
  return code === 'ECONNREFUSED' || code === 'ECONNRESET' || (Array.isArray(errors) && errors.some(isRefusal));
}
