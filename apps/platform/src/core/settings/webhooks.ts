/** The group `platform.webhooks` of a corral.yaml. */
import { EVENT_KINDS, isKindPattern } from '@corral/api/internal';
import { NAME_PATTERN } from '@corral/live-config/internal';
import { decodeText, systemCodeIn } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import type { EntryProblem } from './setting.js';

export const EVENT_TYPES = [
  'config.released',
  'config.rolled_back',
  'config.suspected',
  'config.schedule_failed',
  'approval.requested',
  'approval.approved',
  'approval.rejected',
  'failover.completed',
] as const;

export type EventType = (typeof EVENT_TYPES)[number];

export interface WebhookSpec {
  readonly url: string;
  /** Lines of `whsec_<base64>`. Each signs every request, so that a secret can be rotated. Optional for `slack`. */
  readonly secretFile?: string;
  /** `slack`: the body is `{"text"}`. Default: `standard`. */
  readonly format?: 'slack' | 'standard';
  /** Also kinds of the timeline, or their families. Default: all of `EVENT_TYPES`. */
  readonly events?: readonly string[];
  /** Limits the events of configuration and approvals. Default: all. */
  readonly namespaces?: readonly string[];
}

const FIELDS = ['url', 'secretFile', 'format', 'events', 'namespaces'];
/** The range that Standard Webhooks specifies. */
const [SECRET_BYTES_MIN, SECRET_BYTES_MAX] = [24, 64];

/** The keys in a secret file. @throws Error that never shows them */
export function readSecrets(file: string): Buffer[] {
  const lines = decodeText(readFileSync(file), file)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const keys = lines.map((line) => Buffer.from(/^whsec_([A-Za-z0-9+/]+={0,2})$/u.exec(line)?.[1] ?? '', 'base64'));
  if (keys.length > 0 && keys.every(({ length }) => length >= SECRET_BYTES_MIN && length <= SECRET_BYTES_MAX))
    return keys;
  throw new Error(`${file} must have lines of whsec_ and ${SECRET_BYTES_MIN} to ${SECRET_BYTES_MAX} bytes in base64`);
}

export function problemOfWebhook(spec: unknown): EntryProblem | undefined {
  if (typeof spec !== 'object' || spec === null) return `is a group; allowed: ${FIELDS.join(', ')}`;
  const unknown = Object.keys(spec).find((key) => !FIELDS.includes(key));
  if (unknown !== undefined) return `${unknown} does not exist; allowed: ${FIELDS.join(', ')}`;
  const { url, secretFile, format = 'standard', events, namespaces } = spec as Record<string, unknown>;
  // The URL is not repeated: it may contain a token.
  if (typeof url !== 'string' || !URL.canParse(url) || !/^https?:$/u.test(new URL(url).protocol)) {
    return 'url is missing or invalid; allowed: an address that begins with http:// or https://';
  }
  if (!isListOf(events, (type) => EVENT_TYPES.includes(type as EventType) || isKindPattern(type))) {
    return `events is ${JSON.stringify(events)}; allowed: a list of ${[...EVENT_TYPES, ...EVENT_KINDS].join(', ')}`;
  }
  if (!isListOf(namespaces, (name) => NAME_PATTERN.test(name)))
    return `namespaces is ${JSON.stringify(namespaces)}; allowed: a list of names`;
  if (format !== 'standard' && format !== 'slack')
    return `format is ${JSON.stringify(format)}; allowed: standard, slack`;
  // The URL of such a receiver is its secret.
  if (format === 'slack' && secretFile === undefined) return undefined;
  if (typeof secretFile !== 'string') return 'secretFile is missing; allowed: a file with a line whsec_<base64>';
  try {
    readSecrets(secretFile);
    return undefined;
  } catch (error) {
    return { sentence: `secretFile cannot be used: ${(error as Error).message}`, code: systemCodeIn(error) };
  }
}

function isListOf(value: unknown, isAllowed: (item: string) => boolean): boolean {
  if (value === undefined) return true;
  return Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === 'string' && isAllowed(item));
}
