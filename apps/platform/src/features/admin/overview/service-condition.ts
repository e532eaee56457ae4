/** Decides what is wrong with a service. Every page, list and metric uses this one rule, so that they cannot disagree. It does no I/O. */
import { type ServiceInstance, servingOf } from '@corral/registry';
import type { ServiceCondition, ServiceDepartures } from '../responses.js';

/** A new instance is not ready until its check has passed, which is no problem while others serve. */
const START_MS = 15_000;
/** The timeline tells within this time whether the last instance has left or was lost. */
const RECORD_MS = 5000;
const HOSTS_NAMED_MAX = 3;
const TROUBLES = { failing: 'failing', 'not-ready': 'not ready' } as const;

export interface ServiceFacts extends Partial<ServiceDepartures> {
  readonly service: string;
  readonly instances: readonly ServiceInstance[];
  readonly changedAtMs: number;
}

/** Returns `undefined` if the service serves, and all its instances do what they are meant to. */
export function conditionOf(facts: ServiceFacts, nowMs: number): ServiceCondition | undefined {
  const { changedAtMs, hosts = [], instances, isStopped = false, lost = 0, service } = facts;
  const preservedCount = instances.filter(({ preserved }) => preserved === true).length;
  const present = instances.filter(({ preserved }) => preserved !== true);
  const idle = present.flatMap((instance) => {
    const serving = servingOf(instance);
    return serving.isServing ? [] : { ...serving, isNew: nowMs - instance.registeredAtMs < START_MS };
  });
  const isServed = idle.length < present.length;
  if (instances.length === 0 && lost === 0) {
    if (isStopped || nowMs - changedAtMs < RECORD_MS) return { service, state: 'idle', text: 'stopped' };
  } else if (
    !isServed &&
    lost + preservedCount === 0 &&
    idle.every(({ cause }) => ['drained', 'stopping'].includes(cause))
  )
    return { service, state: 'idle', text: 'drained' };
  const parts = Object.entries(TROUBLES).flatMap(([trouble, word]) => {
    const found = idle.filter(({ cause, isNew }) => cause === trouble && !(isNew && isServed && cause === 'not-ready'));
    return found.length === 0 ? [] : `${found.length} ${word}${detailIn(found[0]!.reason)}`;
  });
  if (preservedCount > 0) parts.push(`${preservedCount} guarded`);
  const where = hosts.length > HOSTS_NAMED_MAX ? `${hosts.length} hosts` : hosts.join(', ');
  if (lost > 0) parts.push(`${lost} lost${where && ` on ${where}`}`);
  if (isServed) return parts.length === 0 ? undefined : { service, state: 'degraded', text: parts.join(', ') };
  const hasNoWeight = idle.some(({ cause }) => cause === 'no-weight');
  const lack =
    instances.length === 0 ? 'no instances' : hasNoWeight ? 'no healthy instance has a weight' : 'no healthy instance';
  return { service, state: 'unserved', text: [lack, ...parts].join(', ') };
}

/** A reason repeats its cause before a colon. */
const detailIn = (reason: string): string =>
  reason.replace(/^[^:]*(?:: (.*))?$/su, (_all, detail?: string) => (detail ? ` (${detail})` : ''));
