import { APPLIED, AUTO, CONFIRMED, REQUESTS } from '../records/rollout-spec.js';
import type { GateReading } from '../rollout/gate-watch.js';
import { judgeRequests } from '../rollout/requests/requests-gate.js';
import { isRejecting } from '../rollout/soak-evidence.js';
import type { ConfigStore } from '../store/config-store.js';
import { releaseOf } from '../store/subscribers/acknowledgement.js';
import type { Gate, GateQuestion } from './controller.js';

/** The specification of a gate, as it is written in a configuration file. */
export type GateSpec =
  /** Passes while the service has an instance, none fails a health check, and none reports that it is down. */
  | { readonly kind: 'registry'; readonly service: string }
  /** Passes on a status of 2xx, fails on any other. */
  | { readonly kind: 'http'; readonly url: string }
  /** Passes while every value of the query is within the bounds; undecided without a value. */
  | ({ readonly kind: 'prometheus'; readonly url: string; readonly query: string } & MetricBounds);

interface MetricBounds {
  readonly min?: number;
  readonly max?: number;
}

/** What a gate needs to know of an instance of a service. */
export interface CheckedInstance {
  readonly id: string;
  readonly health: 'passing' | 'warning' | 'failing' | 'unknown';
  readonly status?: string;
  /** What the process says of itself. `corral run` reports a failure of its own check as `DOWN` here. */
  readonly ownStatus?: string | undefined;
  readonly check?: unknown;
  readonly checks?: unknown;
}

/** The sources from which gates get their evidence. */
export interface GateSources {
  /** The function that makes HTTP requests. Default: the global `fetch`. */
  readonly fetch?: typeof fetch;
  /** The instances of a service now. */
  readonly instances: (service: string, signal: AbortSignal) => Promise<readonly CheckedInstance[]>;
  readonly store: Pick<ConfigStore, 'acknowledgement' | 'subscribers'>;
}

/** The names that stages may use. */
export function gateNames(specs: ReadonlyMap<string, GateSpec>): string[] {
  return [...new Set([APPLIED, CONFIRMED, REQUESTS, AUTO, ...specs.keys()])];
}

/**
 * Creates a gate for each specification, and the built-in gates that no specification replaces. A gate rejects if its request fails, which
 * leaves it undecided.
 */
export function createGates(specs: ReadonlyMap<string, GateSpec>, sources: GateSources): Record<string, Gate> {
  const named = Object.fromEntries([...specs].map(([name, spec]) => [name, createGate(spec, sources)]));
  const applied = subscribersGate(sources, true);
  const requests: Gate = ({ state }) => Promise.resolve(judgeRequests(state, REQUESTS));
  const auto: Gate = async (question, signal) => {
    const [uptake, counts] = [await applied(question, signal), judgeRequests(question.state, AUTO)];
    return typeof uptake === 'object' || counts === 'pass' ? uptake : counts;
  };
  return {
    [APPLIED]: applied,
    [CONFIRMED]: subscribersGate(sources, false),
    [REQUESTS]: Object.assign(requests, { needsCounts: true }),
    [AUTO]: Object.assign(auto, { needsCounts: true }),
    ...named,
  };
}

/** This gate fails when an instance rejects the release, and passes once the instances of the stage have applied it. */
function subscribersGate({ store }: GateSources, acceptsDelivered: boolean): Gate {
  return async ({ scope, state }, signal) => {
    const rejectionsOfDefaults = async (): Promise<{ instanceId: string; error: string }[]> =>
      (await store.subscribers(scope, { signal }))
        .filter((one) => isRejecting({ level: 'defaults', state }, one))
        .map(({ failed, instanceId }) => ({ instanceId, error: failed!.error }));
    const {
      delivered = 0,
      failed,
      laggingCount,
      subscribers,
    } = await store.acknowledgement(scope, state.release, { signal });
    const [first] =
      scope.application === undefined && failed.length > 0
        ? await rejectionsOfDefaults()
        : failed.filter(({ needsRestart }) => needsRestart !== true);
    if (first !== undefined) return { failure: `${first.instanceId} rejected it (${first.error})` };
    if (delivered > 0 && !acceptsDelivered)
      return { failure: `${delivered} of ${subscribers} subscribers gave no evidence of a reload` };
    return laggingCount + failed.length > 0 || subscribers === 0 ? 'unknown' : 'pass';
  };
}

function createGate(spec: GateSpec, sources: GateSources): Gate {
  const ask = sources.fetch ?? fetch;
  switch (spec.kind) {
    case 'registry':
      return (question, signal) => askRegistry(spec.service, question, signal, sources);
    case 'http':
      return async (_question, signal) => {
        const response = await ask(spec.url, { signal, redirect: 'manual' });
        await response.body?.cancel();
        return { result: response.ok ? 'pass' : 'fail', seen: `status ${response.status}` };
      };
    case 'prometheus':
      return async (_question, signal) => {
        const url = `${spec.url.replace(/\/$/, '')}/api/v1/query?query=${encodeURIComponent(spec.query)}`;
        const response = await ask(url, { signal });
        return prometheusReading(await response.json(), spec);
      };
  }
}

async function askRegistry(
  service: string,
  { scope, state }: GateQuestion,
  signal: AbortSignal,
  { instances, store }: GateSources,
): Promise<GateReading> {
  // If an instance subscribes under the id that it is registered with, its acknowledgement shows whether it runs the release.
  const subscribers = await store.subscribers(scope, { signal });
  const onRelease = subscribers
    .filter((one) => releaseOf(scope, one) === state.release)
    .map(({ instanceId }) => instanceId);
  return registryReading(await instances(service, signal), new Set(onRelease));
}

/**
 * Judges the instances that run the release, or all when none of them is known as a subscriber. One failing check fails the gate, unless
 * all instances on the previous release fail too. It is undecided while a check has no result yet, and without instances.
 */
export function registryReading(instances: readonly CheckedInstance[], onRelease: ReadonlySet<string>): GateReading {
  const subscribed = instances.filter(({ id }) => onRelease.has(id));
  const judged = subscribed.length > 0 ? subscribed : instances;
  const others = subscribed.length > 0 ? instances.filter(({ id }) => !onRelease.has(id)) : [];
  const isFailing = ({ health }: CheckedInstance): boolean => health === 'failing';
  const failing = judged.find(isFailing);
  if (failing !== undefined && others.length > 0 && others.every(isFailing))
    return { result: 'unknown', seen: `${failing.id} fails its check, as all instances on the previous release do` };
  if (failing !== undefined) return { result: 'fail', seen: `${failing.id} fails its check` };
  const open = judged.find(({ health, check, checks }) => (check ?? checks) !== undefined && health === 'unknown');
  if (open !== undefined) return { result: 'unknown', seen: `the check of ${open.id} has no result` };
  // A process is also down while it starts, so this keeps a stage from passing, but does not fail it.
  const down = judged.find(({ ownStatus, status }) => status === 'DOWN' && ownStatus === 'DOWN');
  if (down !== undefined) return { result: 'unknown', seen: `${down.id} is down` };
  return judged.length === 0 ? { result: 'unknown', seen: 'the service has no instance' } : { result: 'pass' };
}

/** Judges Prometheus's response to an instant query. */
export function prometheusReading(response: unknown, { min = -Infinity, max = Infinity }: MetricBounds): GateReading {
  const values = valuesOf(response);
  const bad = values.find((value) => value < min || value > max);
  if (bad !== undefined)
    return { result: 'fail', seen: `${bad} is ${bad < min ? `below the minimum ${min}` : `above the maximum ${max}`}` };
  // NaN comes from 0/0 in a series without traffic. That series may be the canary's, so the gate stays undecided.
  const isOpen = values.length === 0 || values.some((value) => Number.isNaN(value));
  return isOpen ? { result: 'unknown', seen: 'the query gives no number' } : { result: 'pass' };
}

/** Prometheus writes sample values as text, and infinite ones as `+Inf` and `-Inf`. */
function sampleValue(text: unknown): number {
  return typeof text === 'string' && text !== '' ? Number(text.replace(/^([+-]?)Inf$/u, '$1Infinity')) : NaN;
}

/** The values of a scalar or a vector; none for any other response. */
function valuesOf(response: unknown): number[] {
  const { resultType, result } = objectOf(objectOf(response).data);
  if (resultType === 'scalar' && Array.isArray(result)) return [sampleValue(result[1])];
  if (resultType !== 'vector' || !Array.isArray(result)) return [];
  return result.map((sample: unknown) => {
    const { value } = objectOf(sample);
    return Array.isArray(value) ? sampleValue(value[1]) : NaN;
  });
}

function objectOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
