/**
 * Checks what a candidate without a session asks a platform to store. Every reader of the group takes these fields as they are, so a
 * value of another type must not get in. Unknown fields pass, so that a later release can add some.
 */
import { decodeRecord } from '@corral/primitives';
import { TRANSITIONS_MAX } from '../decision/transitions.js';

type Check = (value: unknown) => boolean;

const text: Check = (value) => typeof value === 'string';
const count: Check = (value) => Number.isFinite(value) && (value as number) >= 0;
const absent: Check = (value) => value === undefined;

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

function oneOf(...choices: readonly unknown[]): Check {
  return (value) => choices.includes(value);
}

function objectOf(fields: Readonly<Record<string, Check>>): Check {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(fields).every(([name, check]) => check(Reflect.get(value, name)));
}

const cause = oneOf('first-start', 'restart', 'crash', 'unhealthy', 'shutdown', 'switchover', 'failover', 'fail-back');
const end = optional(oneOf('stopped', 'fenced', 'unfenced'));
const maybeText = optional(text);

const REPORT = objectOf({
  priority: Number.isFinite,
  address: maybeText,
  incarnation: maybeText,
  host: maybeText,
  problem: maybeText,
  notReady: maybeText,
  fencingError: maybeText,
  obstacle: maybeText,
  changedAtMs: optional(count),
  afterLoss: optional(objectOf({ obstacle: maybeText })),
  isHandingOver: optional(oneOf(true, false)),
  lostTerm: optional(objectOf({ token: count, atMs: count })),
  replication: absent,
  reseed: absent,
  restart: absent,
  lag: absent,
  ineligible: absent,
});

const TRANSITION = objectOf({
  from: maybeText,
  to: text,
  cause,
  askedBy: maybeText,
  oldActive: end,
  isNewProcess: optional(oneOf(true, false)),
  beganAtMs: count,
  activeAtMs: count,
  gapMs: optional(count),
});

const RECORD = objectOf({
  lastActive: optional(
    objectOf({
      id: text,
      address: maybeText,
      ports: optional((value) => objectOf({})(value) && Object.values(value as object).every(count)),
      token: count,
      sinceMs: count,
      aliveAtMs: optional(count),
      incarnation: maybeText,
      leaseMs: optional(count),
      end,
    }),
  ),
  handover: optional(objectOf({ to: maybeText, cause, askedBy: maybeText, atMs: count })),
  transitions: (value) => Array.isArray(value) && value.length <= TRANSITIONS_MAX && value.every(TRANSITION),
  replication: absent,
});

/** Whether the text is the report of a candidate without a life cycle. */
export const isPlainReport = (data: string): boolean => REPORT(decodeRecord(data));

/** Whether the text is the record of a group whose candidates have no life cycle. */
export const isPlainRecord = (data: string): boolean => RECORD(decodeRecord(data));
