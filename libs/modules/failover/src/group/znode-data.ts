/** These functions parse the JSON in the znodes of a group. They return `undefined` for data that cannot be read. */
import { decodeRecord } from '@corral/primitives';
import { isPosition } from '../database/position.js';
import type { ReplicationRecord, Reservation, Rival } from '../database/replica-state.js';
import { NEVER_PROMOTE } from '../decision/eligibility.js';
import type {
  Candidate,
  CandidateReport,
  GroupRecord,
  Maintenance,
  Pause,
  StandbyRequest,
  SwitchRequest,
} from '../decision/group-state.js';
import type { GroupZnode } from './group-tree.js';

/** What a candidate says about itself. */
export type CandidateData = Omit<CandidateReport, 'id' | 'changedAtMs' | 'lag' | 'ineligible'> &
  Partial<Pick<Candidate, 'changedAtMs'>>;

export function readCandidate(id: string, { data, stat }: GroupZnode): CandidateReport | undefined {
  const json = parse<Partial<CandidateData>>(data);
  if (typeof json?.priority !== 'number') return undefined;
  const { changedAtMs = stat.mtimeMs, problem, ...rest } = json;
  const { activePosition, lastWrite, position, received, reload } = json.replication ?? {};
  const positions = [position, activePosition, lastWrite, received?.position, reload?.position];
  if (!positions.every(isPositionOrAbsent)) return undefined;
  const hasProblem = problem !== undefined && problem !== NEVER_PROMOTE;
  return { ...rest, ...(hasProblem && { problem }), id, priority: json.priority, changedAtMs };
}

export function readRecord({ data }: GroupZnode): GroupRecord | undefined {
  const json = parse<Partial<GroupRecord>>(data);
  if (!Array.isArray(json?.transitions)) return undefined;
  const { lastActive } = json;
  const isWhole =
    lastActive === undefined || (typeof lastActive.id === 'string' && typeof lastActive.token === 'number');
  return isWhole && isWholeOrAbsent(json.replication) ? (json as GroupRecord) : undefined;
}

const isPositionOrAbsent = (value: unknown): boolean => value === undefined || isPosition(value);

function isWholeOrAbsent(replication: Partial<ReplicationRecord> | null | undefined): boolean {
  if (replication === undefined) return true;
  const {
    begun = [],
    demoted,
    floor,
    reservation,
    rival,
    history = [],
    known = [],
    members,
    synchronousCount,
    timeline,
    timelineMax,
  } = replication ?? {};
  return (
    [synchronousCount, timeline, timelineMax].every(Number.isSafeInteger) &&
    Array.isArray(known) &&
    Array.isArray(begun) &&
    begun.every((mark: { id?: unknown } | null) => typeof mark?.id === 'string') &&
    Array.isArray(history) &&
    history.every(isPosition) &&
    Array.isArray(members) &&
    members.every((member: { id?: unknown } | null) => typeof member?.id === 'string') &&
    [demoted?.position, floor].every(isPositionOrAbsent) &&
    (rival === undefined || Array.isArray((rival as Partial<Rival> | null)?.standbys)) &&
    (reservation === undefined || isPosition((reservation as Partial<Reservation> | null)?.position))
  );
}

/** A pause is in force whenever its znode exists, even if the data cannot be read. */
export function readPause({ data, stat }: GroupZnode): Pause {
  const askedBy = parse<Partial<Pause>>(data)?.askedBy;
  return { askedBy: typeof askedBy === 'string' ? askedBy : 'an operator', sinceMs: stat.ctimeMs };
}

/** Like a pause, a maintenance is in force whenever its znode exists. */
export function readMaintenance(znode: GroupZnode): Maintenance {
  const position = parse<Partial<Maintenance>>(znode.data)?.position;
  return { ...readPause(znode), ...(isPosition(position) && { position }) };
}

/** Reads the report that a candidate has stored with its sightings, unless those are from an earlier maintenance. */
export function readSightedPrimary(
  id: string,
  znode: GroupZnode | undefined,
  maintenance: GroupZnode,
): CandidateReport | undefined {
  const json = znode && parse<{ sinceMs?: number; primary?: Partial<CandidateData> }>(znode.data);
  const { address, replication } = json?.primary ?? {};
  if (json?.sinceMs !== maintenance.stat.ctimeMs || replication === undefined) return undefined;
  return { id, address, replication, priority: 0, changedAtMs: json.sinceMs };
}

export function readRequest({ data }: GroupZnode): SwitchRequest | undefined {
  const json = parse<Partial<SwitchRequest>>(data);
  return typeof json?.token === 'number' ? (json as SwitchRequest) : undefined;
}

export function readStandbyRequest(znode: GroupZnode | undefined): StandbyRequest | undefined {
  return znode && { id: znode.data.toString('utf8'), token: znode.stat.czxid };
}

function parse<T extends object>(data: Buffer): T | undefined {
  return decodeRecord<T>(data.toString('utf8'));
}
