import { InvalidOptionError } from '@corral/client';
import { hostNameIn, type OptionNames, reachableAddresses, shownValue } from '@corral/primitives';
import { createHash, randomUUID } from 'node:crypto';
import { hostname, networkInterfaces } from 'node:os';

/** One running process. Its registrations, subscriptions, shards, candidacies and proxy all carry this name and incarnation. */
export interface ProcessIdentity {
  /** The name is unique among running processes. A restarted process may have the same name. */
  readonly name: string;
  /** Identifies one run of the process, and is never reused. */
  readonly incarnation: string;
  /** The name of the machine or container. */
  readonly host: string;
  /** The labels by which rollout stages select processes. */
  readonly labels: Readonly<Record<string, string>>;
}

/** The facts from which a process gets its default name. */
export interface ProcessPlace {
  /** Default: the host name. */
  readonly host?: string | undefined;
  /** Default: the id of this process. */
  readonly pid?: number | undefined;
  /** A port of the process. Give it only if no other running process of the host can have this port at `address`. 0 counts as no port. */
  readonly port?: number | undefined;
  /** The address of `port`, if it is not open on all addresses. */
  readonly address?: string | undefined;
}

/** The parts of a name are cut to this length, so that the name fits the 128 characters of a subscriber's id. */
const PART_LENGTH_MAX = 56;
const SUFFIX_LENGTH = 6;
const HOST_ADDRESSES_MAX = 16;

/**
 * Returns the host name that this process reports, by which `corral evacuate` finds it. In a container, set `CORRAL_HOST_NAME` to the
 * node's name.
 */
export function ownHostName(): string {
  return hostNameIn(process.env, hostname);
}

/** The addresses at which other machines may know this one: at most 16, and neither loopback nor link-local ones. */
export function ownHostAddresses(): string[] {
  return reachableAddresses(networkInterfaces).slice(0, HOST_ADDRESSES_MAX);
}

/** 16 random hexadecimal digits. A simulation passes its own source of UUIDs. */
export function newIncarnation(newId: () => string = randomUUID): string {
  const id = newId();
  return id.slice(0, 8) + id.slice(-8);
}

/**
 * A name that is valid for an instance, a subscriber, a shard worker and a candidate.
 *
 * With a port it is `web-3-8080`, or `web-3-10.0.0.7-8080` with an address, and survives restarts. Otherwise it is `web-3-4711-k2x9fq`:
 * containers can share a host name and a process id, and one process can run several applications, so the name has a random suffix.
 */
export function defaultProcessName(place: ProcessPlace = {}, newId: () => string = randomUUID): string {
  const { address, host = hostname(), pid = process.pid, port } = place;
  const machine = namePart(host) || 'host';
  if (!port) return `${machine}-${pid}-${suffixOf(newId())}`;
  return [machine, address === undefined || address === host ? '' : namePart(address), port].filter(Boolean).join('-');
}

/** An identity with a new incarnation, and defaults for what is not given. */
export function newProcessIdentity(
  given: ProcessPlace & {
    readonly name?: string | undefined;
    readonly labels?: ProcessIdentity['labels'] | undefined;
  } = {},
  newId: () => string = randomUUID,
): ProcessIdentity {
  return Object.freeze({
    name: given.name ?? defaultProcessName(given, newId),
    incarnation: newIncarnation(newId),
    host: given.host ?? ownHostName(),
    labels: Object.freeze({ ...given.labels }),
  });
}

/** A text that is too long ends in its hash, so that texts with a common start stay different. */
function namePart(text: string): string {
  const part = text.replaceAll(/[^\w.-]/g, '-').replace(/^[^a-z\d]+/i, '');
  if (part.length <= PART_LENGTH_MAX) return part;
  return `${part.slice(0, PART_LENGTH_MAX - 9)}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
}

function suffixOf(uuid: string): string {
  return Number.parseInt(uuid.slice(-12), 16).toString(36).padStart(SUFFIX_LENGTH, '0').slice(-SUFFIX_LENGTH);
}

/** How a role, such as a shard worker, refers to its process. The role's id is the process's name. */
export interface ProcessReference {
  /** Identifies one run of its process. Absent if the process did not give one. */
  readonly incarnation?: string;
  /** The machine or container of its process. */
  readonly host?: string;
}

export const PROCESS_REFERENCE_OPTIONS: OptionNames<ProcessReference> = { incarnation: true, host: true };

export const INCARNATION_RULE = 'must be 1 to 128 characters of A-Z a-z 0-9 . _ -, beginning with a letter or digit';

export function isIncarnation(value: unknown): value is string {
  return typeof value === 'string' && /^[A-Za-z\d][\w.-]{0,127}$/.test(value);
}

/** @throws InvalidOptionError */
export function checkProcessReference({ host, incarnation }: ProcessReference): void {
  if (incarnation !== undefined && !isIncarnation(incarnation)) {
    throw new InvalidOptionError('incarnation', `${INCARNATION_RULE}, not ${shownValue(incarnation)}`);
  }
  if (host !== undefined && !(typeof host === 'string' && /^\P{Cc}{1,255}$/u.test(host))) {
    throw new InvalidOptionError('host', `must be 1 to 255 printable characters, not ${shownValue(host)}`);
  }
}
