import type { Readiness } from '@corral/failover';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { ADMINISTRATOR_FAULTS } from './administrator-faults.js';
import type { Group } from './group.js';
import { lostAtSubscriber } from './judges.js';
import { MACHINE_FAULTS } from './machine-faults.js';
import type { Scene } from './scene.js';

const FAULTS = { ...MACHINE_FAULTS, ...ADMINISTRATOR_FAULTS };
/** A group that is not ready after this time gets the failure anyway. */
const READY_MS_MAX = 20_000;

export type FaultName = keyof typeof FAULTS;
export const MACHINE_FAULT_NAMES = Object.keys(MACHINE_FAULTS) as FaultName[];
export const ADMINISTRATOR_FAULT_NAMES = Object.keys(ADMINISTRATOR_FAULTS) as FaultName[];
export const FULL_DISK: FaultName = "fill the primary's WAL disk";
export const HUNG_DISK: FaultName = "hang the primary's WAL disk";

export interface Outcome {
  /** Why the group did not survive: it stopped taking writes, lost some, or needed an operator. Empty if it did. */
  readonly problems: readonly string[];
  /** The ids of the acknowledged writes that the primary lacks. */
  readonly lost: readonly number[];
  readonly lostAtSubscriber: readonly number[];
  /** What the status said just before the primary failed, if the fault has such a single failure. */
  readonly readiness: Readiness | undefined;
  /** The status said `ready`, but writes were lost or did not resume before the repair. */
  readonly isReadinessWrong: boolean;
  readonly outageMs: number;
}

/** Injects a fault, repairs it, and waits until all three databases replicate again. */
export async function inject(group: Group, name: FaultName, random: () => number): Promise<Outcome> {
  const { production, writer } = group;
  const problems: string[] = [];
  const note = (stage: string) => (error: unknown) => void problems.push(`${stage}: ${String(error)}`);
  const sinceMs = performance.now();
  const repairs: (() => unknown)[] = [];
  let readiness: Readiness | undefined;
  const askReadiness = async (): Promise<void> => void (readiness = await awaitReadiness(group));

  await setScene(group, random, { askReadiness, onRepair: (step) => repairs.push(step) })
    .then(FAULTS[name])
    .catch(note('during the fault'));
  const hasResumed = problems.length === 0;
  for (const step of repairs) await step();
  for (const host of group.hosts) {
    host.thaw();
    for (const path of group.paths.get(host)!) path.mend();
    host.start();
  }

  let [lost, unseen]: [number[], number[]] = [[], []];
  try {
    await writer.progress();
    const count = writer.acknowledged.length;
    const read = async (): Promise<number[]> => writer.missingAt((await writer.progress()).port, count);
    lost = await until('the primary can be read', read, () => true, group.waitMsMax);
    const primary = await group.healthy();
    const isSame = (missing: number[]): boolean => missing.length === lost.length;
    for (const { id, port } of group.hosts)
      await until(`${id} has every write`, () => writer.missingAt(port, count), isSame, group.waitMsMax);
    if (production?.keepsLogicalSlots === true) unseen = await lostAtSubscriber(group, count);
    else await production?.recreateLogicalSlot(primary);
  } catch (error) {
    note('after the repair')(error);
  }
  if (lost.length > 0) problems.push(`the primary lacks ${lost.length} acknowledged writes`);
  if (unseen.length > 0) problems.push(`the subscriber lacks ${unseen.length} acknowledged writes`);
  return {
    problems,
    lost,
    lostAtSubscriber: unseen,
    readiness,
    isReadinessWrong: readiness?.state === 'ready' && (!hasResumed || lost.length + unseen.length > 0),
    outageMs: writer.longestGapMs(sinceMs),
  };
}

/** Injects a fault as `inject` does. @throws with the logs, unless the group survives */
export async function survive(group: Group, name: FaultName, random: () => number): Promise<Outcome> {
  const outcome = await inject(group, name, random);
  if (outcome.problems.length > 0) throw new Error(`"${name}": ${outcome.problems.join('\n')}\n${group.logs()}`);
  return outcome;
}

async function setScene(
  group: Group,
  random: () => number,
  hooks: Pick<Scene, 'askReadiness' | 'onRepair'>,
): Promise<Scene> {
  const { hosts, production, writer } = group;
  // A logical slot survives only once it is synchronized, which the status is there to tell.
  if (production !== undefined) await awaitReadiness(group);
  const primary = await group.healthy();
  const standbys = hosts.filter((host) => host !== primary);
  const [standby, reader] = [standbys[Math.floor(random() * 2)]!, standbys[Math.floor(random() * 2)]!];
  if (production !== undefined) hooks.onRepair(await production.startLongQuery(reader));
  await writer.progress();
  await delay(random() * 250);
  const replaced: Scene['replaced'] = (host = primary) => writer.progress((port) => port !== host.port);
  return { group, primary, standby, random, replaced, ...hooks };
}

/** Returns as soon as the status says `ready`, which is when that claim is most likely to be wrong. */
export async function awaitReadiness(group: Group): Promise<Readiness | undefined> {
  const endMs = performance.now() + READY_MS_MAX;
  for (;;) {
    const readiness = await until(
      'the status can be read',
      () => group.readiness(),
      () => true,
    );
    if (readiness === undefined || readiness.state === 'ready' || performance.now() > endMs) return readiness;
    await delay(100);
  }
}

/** Removes the copies of diverged data, and returns how many there were. */
export function clearDivergedCopies({ hosts }: Group): number {
  const copies = hosts.flatMap(({ directory }) =>
    readdirSync(directory).flatMap((name) => (name.includes('.diverged-') ? join(directory, name) : [])),
  );
  for (const copy of copies) rmSync(copy, { recursive: true });
  return copies.length;
}
