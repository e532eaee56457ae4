/** Groups subscribers by the effective configuration that they run, because a canary proves something only about its own configuration. */
import type { Ack } from '../records/ack.js';
import type { RegisteredProcess } from '../records/registered-process.js';
import type { StageSelector } from '../records/rollout-spec.js';
import { hasLabels } from '../records/select.js';

/** The present subscribers of each application that has any. */
export type Fleet = ReadonlyMap<string, readonly Ack[]>;

/** Whether a subscriber does the work of its group. An `unregistered` one has registered peers, so it may be a read-only copy. */
export interface Duty {
  readonly duty: RegisteredProcess['duty'] | 'unregistered';
  readonly reason?: string | undefined;
  /** Whether the duty is only assumed, because no member that the stage can select is registered at the moment. */
  readonly isAssumed?: boolean;
}

/** The facts that decide which subscribers a release affects, and which of them are serving. */
export interface Audience {
  /** The profile of each changed document. A document without a profile affects every subscriber. */
  readonly changedProfiles: readonly (string | undefined)[];
  /** The profiles that have a document, by application. Other profiles do not change what a subscriber runs. */
  readonly usedProfiles: ReadonlyMap<string, ReadonlySet<string>>;
  readonly processes: readonly RegisteredProcess[];
}

/** The subscribers of one application that run the same effective configuration. */
export interface Group {
  /** Names the group in stored state and in messages. */
  readonly key: string;
  readonly application: string;
  readonly profiles: readonly string[];
  readonly isAffected: boolean;
  readonly members: ReadonlyMap<Ack, Duty>;
}

const ASSUMED_SERVING: Duty = { duty: 'serving', isAssumed: true };
const UNREGISTERED: Duty = { duty: 'unregistered', reason: 'it is not registered, unlike its peers' };
export const DUTY_RANKS: Readonly<Record<Duty['duty'], number>> = {
  serving: 0,
  ailing: 1,
  withheld: 2,
  unregistered: 3,
};

export const isRegistered = ({ duty, isAssumed }: Duty): boolean => duty !== 'unregistered' && isAssumed !== true;

export const registryIdOf = ({ details, instanceId }: Ack): string => details?.registeredAs ?? instanceId;

export function groupsOf(fleet: Fleet, { changedProfiles, processes, usedProfiles }: Audience): Group[] {
  const byId = new Map<string, RegisteredProcess[]>();
  for (const process of processes) byId.set(process.id, [...(byId.get(process.id) ?? []), process]);
  const groups = new Map<string, Group & { readonly members: Map<Ack, Duty> }>();
  for (const [application, subscribers] of fleet) {
    for (const one of subscribers) {
      const profiles = one.profiles.filter((profile) => usedProfiles.get(application)?.has(profile));
      const key = profiles.length === 0 ? application : `${application} with profile ${profiles.join()}`;
      const isAffected = changedProfiles.some((profile) => profile === undefined || profiles.includes(profile));
      if (!groups.has(key)) groups.set(key, { key, application, profiles, isAffected, members: new Map() });
      groups.get(key)!.members.set(one, dutyOf(one, byId.get(registryIdOf(one)) ?? []));
    }
  }
  for (const { members } of groups.values()) {
    // If no member of a group is registered, all count as serving, because workers and jobs do their work without registering.
    if ([...members.values()].some((duty) => duty !== UNREGISTERED)) continue;
    for (const one of members.keys()) members.set(one, ASSUMED_SERVING);
  }
  return [...groups.values()];
}

/**
 * Lets the subscribers that a stage's labels pick count as serving if none of them is registered. The operator has then set aside a copy
 * for trials, and the stage could never reach a registered member of that group.
 */
export function withChosenCopies(groups: readonly Group[], select: StageSelector): Group[] {
  return groups.map((group) => {
    const labelled = [...group.members].filter(([one]) => hasLabels(select, one));
    if (labelled.some(([, duty]) => duty !== UNREGISTERED)) return group;
    return {
      ...group,
      members: new Map([...group.members, ...labelled.map(([one]) => [one, ASSUMED_SERVING] as const)]),
    };
  });
}

/** Ids are unique only within a service, so an instance on another host is another process, unless the incarnations agree. */
function dutyOf({ host, incarnation }: Ack, namesakes: readonly RegisteredProcess[]): Duty {
  const own = namesakes.filter(
    (each) =>
      (incarnation !== undefined && each.incarnation === incarnation) || (each.host ?? host) === (host ?? each.host),
  );
  return own.toSorted((a, b) => DUTY_RANKS[a.duty] - DUTY_RANKS[b.duty])[0] ?? UNREGISTERED;
}
