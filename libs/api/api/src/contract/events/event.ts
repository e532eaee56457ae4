export const EVENT_KINDS = [
  'instance.registered',
  'instance.left',
  'instance.lost',
  'instance.replaced',
  'instance.revoked',
  'instance.gone',
  'instance.draining',
  'instance.down',
  'instance.up',
  'check.failing',
  'check.warning',
  'check.passing',
  'check.unknown',
  'check.flapping',
  'preservation.started',
  'preservation.ended',
  'release.published',
  'release.staged',
  'release.completed',
  'release.rejected',
  'release.suspected',
  'release.rolled_back',
  'failover.activated',
  'failover.candidate_joined',
  'failover.candidate_gone',
  'shards.moved',
  'job.failed',
  'job.abandoned',
  'leader.changed',
  'server.started',
  'server.stopped',
  'server.lost',
  'evacuation.started',
  'evacuation.completed',
  'evacuation.blocked',
  'evacuation.undone',
  'operator.acted',
  'timeline.gap',
] as const;

export type EventKind = (typeof EVENT_KINDS)[number];

export const SUBJECT_KINDS = [
  'service',
  'application',
  'failover-group',
  'shard-group',
  'job',
  'host',
  'server',
  'znode',
  'session',
  'timeline',
] as const;

/** What an event is about. It decides who may read the event. */
export interface EventSubject {
  readonly kind: (typeof SUBJECT_KINDS)[number];
  /** The name of the subject. An application is named `namespace/application`, and a summary of several subjects has `*`. */
  readonly name: string;
}

/** An event before it has a place in the timeline. It must hold no configuration values. */
export interface EventDraft {
  readonly kind: EventKind;
  readonly subject: EventSubject;
  /** One line for people. Programs use the other fields. */
  readonly text: string;
  readonly author?: string | undefined;
  /** The id of the instance, subscriber, candidate or worker. */
  readonly process?: string | undefined;
  readonly incarnation?: string | undefined;
  readonly host?: string | undefined;
  /** The address of an instance, without the port. */
  readonly address?: string | undefined;
  readonly reason?: string | undefined;
  readonly release?: number | undefined;
  /** The number of the service's registered instances that were up and not failing before the event. */
  readonly healthyBefore?: number | undefined;
  /** The number of healthy instances after the event. */
  readonly healthy?: number | undefined;
}

/** One entry of the timeline. */
export interface TimelineEvent extends EventDraft {
  /** The position of the event in the timeline, which is the same on every platform. Use it as a cursor. */
  readonly id: number;
  /** When the event happened, in milliseconds since 1970. Clocks differ, so only `id` gives the order. */
  readonly atMs: number;
  /** The number of events that this entry stands for, if it summarizes a storm of similar events. */
  readonly count?: number | undefined;
}

/** Whether a kind is `pattern`, or in the family that it names, such as `instance`. */
export function isOfKind(kind: string, pattern: string): boolean {
  return kind === pattern || kind.startsWith(`${pattern}.`);
}

export const isKindPattern = (pattern: string): boolean => EVENT_KINDS.some((kind) => isOfKind(kind, pattern));

/** Says that events may be missing at this place. */
export function gapEvent(text: string): EventDraft {
  return { kind: 'timeline.gap', subject: { kind: 'timeline', name: 'timeline' }, text };
}

/** A page of the timeline. */
export interface EventPage {
  readonly events: readonly TimelineEvent[];
  /** Continues after this page, with the same filter and order. */
  readonly cursor: number;
  /** Another page may have events, even if this one has none. */
  readonly hasMore: boolean;
  /** The newest id in the whole timeline. */
  readonly lastId: number;
  /** `false`: no platform is recording, so recent events are missing. */
  readonly isRecording: boolean;
}
