/** What an instance reports about its calls in flight. To add a fact, add it to the type and to the table below. */
import type { ReportFields, ScalarRule } from '@corral/primitives';
import { flag, oneOf, record, text, whole } from '../check-value.js';
import { limits } from './limits.js';

/** How long an instance needs to finish its calls. An evacuation of its host waits for it. */
export interface InstanceDrain {
  /** The least time from the start of a drain until the instance may stop. */
  readonly minMs?: number | undefined;
  /**
   * Whether the instance has calls in flight. The value is `unknown` while the instance is UP, `quiet` if it has no calls but cannot count
   * its connections, and absent if its process cannot tell.
   */
  readonly activity?: 'unknown' | 'busy' | 'quiet' | 'idle' | undefined;
  /** A readable description of the calls or connections that keep the instance busy, or of the connections that a quiet one still has. */
  readonly detail?: string | undefined;
  /** Whether the instance has open connections, but knows of no call on them. An evacuation waits for those only for a limited time. */
  readonly hasOnlyConnections?: boolean | undefined;
}

export const DRAIN_FIELDS: ReportFields<InstanceDrain, ScalarRule> = {
  minMs: {
    kind: 'integer',
    min: 0,
    max: limits.drainMinMsMax,
    description: 'The least time that an evacuation waits after it has drained the instance',
  },
  activity: {
    kind: 'choice',
    choices: ['unknown', 'busy', 'quiet', 'idle'],
    description:
      'Whether it has calls in flight. Register with unknown, and report busy or idle while it is not UP; quiet means no calls, but perhaps open connections',
  },
  detail: { kind: 'text', min: 1, max: limits.textLengthMax, description: 'For people: what keeps it busy' },
  hasOnlyConnections: {
    kind: 'flag',
    description:
      'It has open connections, but knows of no call on them. An evacuation waits for those only for a limited time',
  },
};

const RULES = Object.entries<ScalarRule>(DRAIN_FIELDS);

/** Checks the drain that a program has given, and drops what does not belong to it. @throws InvalidInstanceError */
export function checkDrain(value: unknown): InstanceDrain {
  const given = record('drain', value);
  const present = RULES.filter(([name]) => given[name] !== undefined);
  return Object.fromEntries(present.map(([name, rule]) => [name, checkField(`drain.${name}`, given[name], rule)]));
}

function checkField(field: string, value: unknown, rule: ScalarRule): unknown {
  switch (rule.kind) {
    case 'flag':
      return flag(field, value);
    case 'integer':
      return whole(field, value, rule.min, rule.max);
    case 'text':
      return text(field, value);
    case 'choice':
      return oneOf(field, value, rule.choices);
  }
}

/** Reads the drain in a znode. Other programs may write one, so a field of the wrong type is dropped. Upper bounds do not apply to it. */
export function readDrain(stored: Readonly<Record<string, unknown>>): InstanceDrain {
  const readable = RULES.filter(([name, rule]) => isReadable(stored[name], rule));
  return Object.fromEntries(readable.map(([name]) => [name, stored[name]]));
}

function isReadable(value: unknown, rule: ScalarRule): boolean {
  switch (rule.kind) {
    case 'flag':
      return typeof value === 'boolean';
    case 'integer':
      return Number.isSafeInteger(value) && (value as number) >= rule.min;
    case 'text':
      return typeof value === 'string';
    case 'choice':
      return rule.choices.some((choice) => choice === value);
  }
}
