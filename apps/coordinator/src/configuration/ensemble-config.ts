/** From the lines about an ensemble to the ensemble that a member runs in. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SERVER_ID_MAX } from '@corral/model';
import { type ConfigurationProblem, decodeText, errorCodeOf, messageOf } from '@corral/primitives';
import type { Ensemble, EnsembleMember } from './ensemble-lines.js';

/** The ensemble, and which of its members this is. */
export interface EnsembleConfig extends Ensemble {
  readonly serverId: number;
  readonly self: EnsembleMember;
}

/** What decides about the ensemble. */
export interface EnsembleSource {
  readonly ensemble: Ensemble;
  readonly dataDirectory: string;
  /** Corral's own form may name the member itself; else the file `myid` does. */
  readonly serverId: number | undefined;
  /** Off: one `server.N` line makes an ensemble of one. */
  readonly standaloneEnabled: boolean;
}

/**
 * The ensemble that this member belongs to, or nothing where it stands alone: with no `server.N` line, or with one while `standaloneEnabled`,
 * as in ZooKeeper. Then `myid` is not needed. What is wrong is added to `problems`.
 */
export function ensembleConfigOf(source: EnsembleSource, problems: ConfigurationProblem[]): EnsembleConfig | undefined {
  const { ensemble } = source;
  if (ensemble.members.length === 0 && !source.standaloneEnabled) {
    problems.push({
      key: 'standaloneEnabled',
      line: undefined,
      sentence: 'is false; allowed: with server.N lines only',
    });
  }
  if (ensemble.members.length < (source.standaloneEnabled ? 2 : 1)) return undefined;
  const before = problems.length;
  checkMembers(ensemble, problems);
  checkGroups(ensemble, problems);
  const serverId = source.serverId ?? readMyid(source, problems);
  if (problems.length > before || serverId === undefined) return undefined;
  const self = ensemble.members.find(({ id }) => id === serverId);
  if (self === undefined) {
    problems.push({
      key: source.serverId === undefined ? join(source.dataDirectory, 'myid') : 'ensemble.serverId',
      line: undefined,
      sentence: `${String(serverId)} is not a member of this ensemble; allowed: ${idsOf(ensemble)}`,
    });
    return undefined;
  }
  return { ...ensemble, serverId, self };
}

function idsOf({ members }: Ensemble): string {
  return `one of ${members.map(({ id }) => id).join(', ')}`;
}

function readMyid({ ensemble, dataDirectory }: EnsembleSource, problems: ConfigurationProblem[]): number | undefined {
  const file = join(dataDirectory, 'myid');
  const allowed = `allowed: a file that holds the number of this member, ${idsOf(ensemble)}`;
  try {
    const text = decodeText(readFileSync(file), file).trim();
    if (/^\d{1,10}$/.test(text)) return Number(text);
    problems.push({ key: file, line: undefined, sentence: `holds ${JSON.stringify(text.slice(0, 40))}; ${allowed}` });
  } catch (error) {
    const reason =
      errorCodeOf(error) === 'ENOENT' ? 'does not exist' : `cannot be read (${errorCodeOf(error) ?? messageOf(error)})`;
    problems.push({ key: file, line: undefined, sentence: `${reason}; ${allowed}` });
  }
  return undefined;
}

function checkMembers({ members }: Ensemble, problems: ConfigurationProblem[]): void {
  if (!members.some(({ role }) => role === 'participant')) {
    problems.push(about(members[0]!, 'every member is an observer; allowed: at least one participant, who can vote'));
  }
  const takenBy = new Map<string, EnsembleMember>();
  for (const member of members) {
    if (member.id > SERVER_ID_MAX) {
      problems.push(
        about(member, `is member ${String(member.id)}; allowed: numbers from 0 to ${String(SERVER_ID_MAX)}`),
      );
    }
    for (const { host, quorumPort, electionPort } of member.addresses) {
      for (const place of [`${host}:${String(quorumPort)}`, `${host}:${String(electionPort)}`]) {
        const other = takenBy.get(place);
        if (other !== undefined) {
          const whose = other === member ? 'twice' : `also by server.${String(other.id)}`;
          problems.push(
            about(member, `${place} is used ${whose}; allowed: a port of its own for each purpose and member`),
          );
        }
        takenBy.set(place, member);
      }
    }
  }
}

function checkGroups({ members, groups, weights }: Ensemble, problems: ConfigurationProblem[]): void {
  const known = new Set(members.map(({ id }) => id));
  for (const id of weights.keys()) {
    if (!known.has(id)) problems.push(stranger(`weight.${String(id)}`, id));
  }
  if (groups.size === 0) return;
  const groupOf = new Map<number, number>();
  for (const [group, ids] of groups) {
    const key = `group.${String(group)}`;
    for (const id of ids) {
      if (!known.has(id)) problems.push(stranger(key, id));
      const other = groupOf.get(id);
      if (other !== undefined) {
        problems.push({
          key,
          line: undefined,
          sentence: `server ${String(id)} is in group ${String(other)} too; allowed: one group a member`,
        });
      }
      groupOf.set(id, group);
    }
  }
  for (const member of members) {
    if (member.role === 'participant' && !groupOf.has(member.id)) {
      problems.push(about(member, 'is in no group; allowed: with group.N lines, every participant in one of them'));
    }
  }
}

function stranger(key: string, id: number): ConfigurationProblem {
  return { key, line: undefined, sentence: `there is no server.${String(id)}; allowed: numbers of members` };
}

/** The ports for members are not the one for clients. */
export function checkOwnPorts(self: EnsembleMember, clientPort: number, problems: ConfigurationProblem[]): void {
  for (const { quorumPort, electionPort } of self.addresses) {
    if (clientPort === quorumPort || clientPort === electionPort) {
      problems.push(
        about(self, `port ${String(clientPort)} is the clients' one; allowed: other ports for quorum and election`),
      );
    }
  }
}

function about(member: EnsembleMember, sentence: string): ConfigurationProblem {
  return { key: `server.${String(member.id)}`, line: member.line, sentence };
}
