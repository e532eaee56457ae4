import type { AcknowledgementReport, SubscriberInfo } from '../../common/api/types.js';
import { countOf } from '../../common/ui/words.js';

/** The subscribers that run one release over one release of the defaults. */
export interface RunningGroup {
  readonly release: number;
  readonly defaultsRelease: number;
  readonly names: readonly string[];
}

type Running = Pick<SubscriberInfo, 'defaultsRelease' | 'failed' | 'instanceId' | 'release'>;

/** The largest group first. */
export function runningGroups(subscribers: readonly Running[]): RunningGroup[] {
  const groups = new Map<string, RunningGroup & { readonly names: string[] }>();
  for (const { defaultsRelease, instanceId, release } of subscribers) {
    const key = `${release}.${defaultsRelease}`;
    const isKnown = groups.get(key)?.names.push(instanceId) !== undefined;
    if (!isKnown) groups.set(key, { release, defaultsRelease, names: [instanceId] });
  }
  return [...groups.values()].sort((one, other) => other.names.length - one.names.length);
}

/** The errors of the subscribers that reject a release. One that runs it has rejected a change of the other level. */
export function rejectionsOf(subscribers: readonly Running[], release: number, isDefaults: boolean): string[] {
  const level = isDefaults ? 'defaultsRelease' : 'release';
  return subscribers.flatMap((one) =>
    one.failed?.[level] === release && one[level] !== release ? [one.failed.error] : [],
  );
}

type Counts = Pick<AcknowledgementReport, 'acknowledged' | 'subscribers'>;

/** A stage without subscribers has proved nothing. */
export const isAppliedByAll = ({ acknowledged, subscribers }: Counts): boolean =>
  subscribers > 0 && acknowledged === subscribers;

export const describeRejections = (count: number): string => `rejected by ${countOf(count, 'instance')}`;
