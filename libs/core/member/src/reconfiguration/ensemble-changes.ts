import {
  type EnsembleServer,
  type EnsembleServers,
  ErrorCode,
  formatEnsemble,
  OpCode,
  parseEnsemble,
  parseServer,
  Perms,
  type ReconfigRequest,
  SERVER_ID_MAX,
} from '@corral/model';
import type { ServerId } from '@corral/primitives';
import { readReconfigRequest, readTransferLeadershipRequest, type RecordReader } from '@corral/wire';
import type { ReplicaInputs } from '@corral/zab';
import { CONFIG_PATH, type PrepareContext, type Requester } from '@corral/znode';
import type { Decision, EnsembleRequests } from '../requests/write-decider.js';
import { configurationOf, parseConfiguration } from './configuration-text.js';

export interface EnsembleChangesPorts {
  /** Off: every `reconfig` is refused. */
  readonly reconfigEnabled: boolean;
  /** On: an ensemble has two participants at least. */
  readonly standaloneEnabled: boolean;
  readonly replica: Pick<ReplicaInputs, 'canLead' | 'configuration' | 'isSynchronized'>;
  /** Begins once the current requests are answered. */
  readonly transferLeadership: (to: ServerId) => void;
}

/** Decides requests about the ensemble itself, on the leader. They need the permission to write `/zookeeper/config`. */
export class EnsembleChanges implements EnsembleRequests {
  readonly #ports: EnsembleChangesPorts;

  constructor(ports: EnsembleChangesPorts) {
    this.#ports = ports;
  }

  reconfig(context: PrepareContext, reader: RecordReader, requester: Requester): Decision {
    const request = readReconfigRequest(reader);
    const { reconfigEnabled, replica, standaloneEnabled } = this.#ports;
    if (!reconfigEnabled) return ErrorCode.reconfigDisabled;
    const { committed, proposed } = replica.configuration;
    if (proposed !== undefined) return ErrorCode.reconfigInProgress;
    if (request.curConfigId !== -1n && Number(request.curConfigId) !== committed.version) return ErrorCode.badVersion;
    const current = parseConfiguration(committed.text ?? new Uint8Array(0));
    const next = current && nextMembers(current, request);
    const votersMin = standaloneEnabled ? 2 : 1;
    if (next === undefined || next.members.filter(({ role }) => role === 'participant').length < votersMin)
      return ErrorCode.badArguments;
    if (!replica.isSynchronized(configurationOf(next).quorums)) return ErrorCode.newConfigNoQuorum;
    // Clients depend on Apache ZooKeeper's order, which has the permission last. It has no limit on ids, so ours comes after that.
    if (!mayChange(context, requester)) return ErrorCode.noAuth;
    if (next.members.some(({ id }) => id > SERVER_ID_MAX)) return ErrorCode.badArguments;
    const data = Buffer.from(formatEnsemble({ ...next, version: context.zxid }));
    const changed = context.change(CONFIG_PATH, context.znode(CONFIG_PATH)!);
    changed.version = -1;
    changed.dataLength = data.length;
    return { type: OpCode.reconfig, path: CONFIG_PATH, data, version: -1 };
  }

  /** Answered by an empty transaction, so that its answer leaves before the transfer begins. */
  transferLeadership(context: PrepareContext, reader: RecordReader, requester: Requester): Decision {
    const { serverId } = readTransferLeadershipRequest(reader);
    if (!mayChange(context, requester)) return ErrorCode.noAuth;
    const { replica, transferLeadership } = this.#ports;
    if (!replica.canLead(serverId)) return ErrorCode.badArguments;
    transferLeadership(serverId);
    return { type: OpCode.error, code: ErrorCode.ok };
  }
}

function mayChange(context: PrepareContext, requester: Requester): boolean {
  const znode = context.znode(CONFIG_PATH);
  return znode !== undefined && context.permits(znode.acl, Perms.write, requester);
}

/**
 * The members after a `reconfig`, under the version of the current ones; undefined if the request is invalid. As in ZooKeeper a member that joins
 * under a known id replaces that one, and one that leaves may be unknown.
 */
export function nextMembers(current: EnsembleServers, request: ReconfigRequest): EnsembleServers | undefined {
  const { joiningServers, leavingServers, newMembers } = request;
  const next =
    newMembers === null
      ? changedMembers(current, joiningServers ?? '', leavingServers ?? '')
      : parseEnsemble(newMembers.replaceAll(',', '\n'));
  if (next === undefined || !hasDistinctAddresses(next.members)) return undefined;
  return { ...next, version: current.version };
}

function changedMembers(current: EnsembleServers, joining: string, leaving: string): EnsembleServers | undefined {
  // With groups it is unknown to which one a new member belongs.
  if (current.groups.size > 0) return undefined;
  const members = new Map(current.members.map((member) => [member.id, member]));
  // As in ZooKeeper clients must find a new member. Those that connect by TLS only have no port here, as in ZooKeeper 3.10.
  const needsClientPort = current.members.some(({ client }) => client !== undefined);
  for (const id of partsOf(leaving)) {
    if (!/^\d{1,10}$/.test(id)) return undefined;
    members.delete(Number(id));
  }
  for (const line of partsOf(joining)) {
    const [, id, value = ''] = /^(?:server\.)?(\d{1,10})\s*=\s*(.+)$/.exec(line) ?? [];
    const member = id === undefined ? undefined : parseServer(Number(id), value);
    if (member === undefined || (needsClientPort && member.client === undefined && !members.has(member.id)))
      return undefined;
    members.set(member.id, member);
  }
  return { ...current, members: [...members.values()].sort((a, b) => a.id - b.id) };
}

const partsOf = (list: string): string[] =>
  list
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');

/** Whether each port of each member is its own. */
function hasDistinctAddresses(members: readonly EnsembleServer[]): boolean {
  const places = members.flatMap(({ addresses, client }) => [
    ...addresses.flatMap(({ host, quorumPort, electionPort }) => [
      `${host}:${String(quorumPort)}`,
      `${host}:${String(electionPort)}`,
    ]),
    ...(client?.host === undefined || client.host === '0.0.0.0' ? [] : [`${client.host}:${String(client.port)}`]),
  ]);
  return new Set(places).size === places.length;
}
