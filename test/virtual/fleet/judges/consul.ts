/**
 * Programs that were written for Consul stay listed for as long as they run, and get calls exactly while they can answer them.
 *
 * Corral gets 40 s to notice that a host has gone or returned, and 100 s to carry out a `DeregisterCriticalServiceAfter` of one minute.
 * Nothing excuses the loss of a running program's registration.
 */
import type { ConsulService } from '../world/consul-service.js';
import { excusing } from '../world/excuses.js';
import { type Interval, overlaps } from '../world/interval.js';
import { Violation } from '../world/violation.js';

const NOTICE_MS = 40_000;
const DEREGISTER_MS = 100_000;

export interface ConsulSighting {
  readonly atMs: number;
  /** This says for the address of each listed instance whether it passes. */
  readonly passes: ReadonlyMap<string, boolean>;
}

export function checkConsulSighting(services: readonly ConsulService[], sighting: ConsulSighting): void {
  const { atMs, passes } = sighting;
  const last = (ms: number): Interval => ({ fromMs: atMs - ms, toMs: atMs });
  const isFreeOf = (periods: readonly Interval[], ms: number): boolean =>
    !periods.some((each) => overlaps(each, last(ms)));
  for (const { address, check, cuts, endedAtMs, registeredAtMs } of services) {
    const fail = (invariant: string, what: string): never => {
      throw new Violation(invariant, `the service at ${address} ${what}`);
    };
    if (registeredAtMs > atMs - NOTICE_MS) continue;
    const isRunning = endedAtMs === Infinity;
    if (isRunning && !passes.has(address)) fail('StaysRegistered', 'is running, but is no longer registered');
    if (isRunning && isFreeOf(cuts, NOTICE_MS) && passes.get(address) !== true)
      fail('LiveInstance', 'is running and reachable, but does not pass');
    const isCutOff = cuts.some(({ fromMs, toMs }) => fromMs < atMs - NOTICE_MS && toMs > atMs);
    if (passes.get(address) === true && (isCutOff || (check !== 'none' && endedAtMs < atMs - NOTICE_MS)))
      fail('DeadInstance', 'cannot answer, but passes');
    const isDue =
      endedAtMs < atMs - DEREGISTER_MS && isFreeOf(excusing('consul-unreachable', cuts), DEREGISTER_MS + NOTICE_MS);
    if (check !== 'none' && isDue && passes.has(address))
      fail('Deregistration', 'has long ended, but is still registered');
  }
}

/** A client that has only one address and one token cannot work around a refusal. */
export function checkAccepted({ address }: ConsulService, request: string, status: number, text: string): void {
  if (status >= 400 && status < 500 && status !== 429)
    throw new Violation('Accepted', `${request} of the service at ${address} got ${status} ${text}`);
}

/** Spring Boot Admin looks for instances only when the index of the catalog has moved. */
export function checkWatcher(known: readonly string[], listed: readonly string[]): void {
  const [seen, wanted] = [known, listed].map((addresses) => addresses.toSorted().join(', '));
  if (seen !== wanted) throw new Violation('Watch', `a watcher of the catalog knows ${seen} instead of ${wanted}`);
}
