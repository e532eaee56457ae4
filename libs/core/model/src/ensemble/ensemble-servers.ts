/** The members of an ensemble with their quorums: the data of `/zookeeper/config`. */
export interface EnsembleServers<Server extends EnsembleServer = EnsembleServer> {
  readonly members: readonly Server[];
  /** Groups of members for hierarchical quorums, by group number. */
  readonly groups: ReadonlyMap<number, readonly number[]>;
  readonly weights: ReadonlyMap<number, number>;
  /** The zxid of the last `reconfig`, or the first zxid of the epoch in which the initial members were established; 0 before. */
  readonly version: number;
}

/**
 * Reads the members from lines of `key=value`: `server.N`, `group.N`, `weight.N` and `version`. Undefined if a line is invalid or a member comes
 * twice.
 */
export function parseEnsemble(text: string): EnsembleServers | undefined {
  const members = new Map<number, EnsembleServer>();
  const groups = new Map<number, readonly number[]>();
  const weights = new Map<number, number>();
  let version = 0;
  for (const line of text.split('\n').map((each) => each.trim())) {
    if (line === '') continue;
    const [, kind, idText = '', value = ''] =
      /^(server|group|weight|version)(?:\.(\d{1,10}))?\s*=\s*(.*)$/.exec(line) ?? [];
    const id = Number(idText);
    if (kind === 'version' && idText === '' && /^[0-9a-f]{1,13}$/i.test(value)) version = Number.parseInt(value, 16);
    else if (kind === undefined || idText === '') return undefined;
    else if (kind === 'group' && /^\d+(:\d+)*$/.test(value)) groups.set(id, value.split(':').map(Number));
    else if (kind === 'weight' && /^\d{1,9}$/.test(value)) weights.set(id, Number(value));
    else {
      const server = kind === 'server' ? parseServer(id, value) : undefined;
      if (server === undefined || members.has(id)) return undefined;
      members.set(id, server);
    }
  }
  return { members: [...members.values()].sort((a, b) => a.id - b.id), groups, weights, version };
}

/** The text in which ZooKeeper's members show the ensemble to each other and to clients. */
export function formatEnsemble({ members, groups, weights, version }: EnsembleServers): string {
  const lines = members.map((member) => `server.${String(member.id)}=${formatServer(member)}`);
  for (const [group, ids] of groups) lines.push(`group.${String(group)}=${ids.join(':')}`);
  if (groups.size > 0) for (const { id } of members) lines.push(`weight.${String(id)}=${String(weights.get(id) ?? 1)}`);
  lines.push(`version=${version.toString(16)}`);
  return lines.join('\n');
}

/** A member of an ensemble, as `server.N` describes it. */
export interface EnsembleServer {
  readonly id: number;
  /** Several if the member is in several networks. */
  readonly addresses: readonly { readonly host: string; readonly quorumPort: number; readonly electionPort: number }[];
  readonly role: 'participant' | 'observer';
  /** Where the member serves clients, if the line says so. */
  readonly client: { readonly host: string | undefined; readonly port: number } | undefined;
}

/** What `parseServer` reads, for messages. */
export const SERVER_FORM =
  '<host>:<quorum port>:<election port>[:participant|:observer][;[<client host>:]<client port>], several addresses joined by |';

/** Reads what stands behind `server.N=`; undefined if it is invalid. */
export function parseServer(id: number, value: string): EnsembleServer | undefined {
  const [memberText = '', clientText, ...more] = value.split(';');
  if (more.length > 0) return undefined;
  const client = clientText === undefined ? undefined : parseClient(clientText);
  if (clientText !== undefined && client === undefined) return undefined;

  const roleText = /:(participant|observer)$/i.exec(memberText)?.[1];
  const addressesText = roleText === undefined ? memberText : memberText.slice(0, -roleText.length - 1);
  const addresses = addressesText.split('|').map(parseAddress);
  if (!addresses.every((address) => address !== undefined)) return undefined;
  return { id, addresses, role: roleText?.toLowerCase() === 'observer' ? 'observer' : 'participant', client };
}

/** The text that `parseServer` reads. */
export function formatServer({ addresses, role, client }: EnsembleServer): string {
  const places = addresses.map(
    ({ host, quorumPort, electionPort }) => `${bracketed(host)}:${String(quorumPort)}:${String(electionPort)}`,
  );
  const clients = client === undefined ? '' : `;${bracketed(client.host ?? '0.0.0.0')}:${String(client.port)}`;
  return `${places.join('|')}:${role}${clients}`;
}

function parseAddress(text: string): EnsembleServer['addresses'][number] | undefined {
  const parts = /^(\[[^\]]+\]|[^:[\]]+):(\d{1,5}):(\d{1,5})$/.exec(text);
  const [, host = '', quorumPort = '', electionPort = ''] = parts ?? [];
  if (!isHost(host) || !isPort(quorumPort) || !isPort(electionPort)) return undefined;
  return { host: withoutBrackets(host), quorumPort: Number(quorumPort), electionPort: Number(electionPort) };
}

function parseClient(text: string): EnsembleServer['client'] {
  const [, host, port = ''] = /^(?:(\[[^\]]+\]|[^:[\]]+):)?(\d{1,5})$/.exec(text) ?? [];
  if (!isPort(port) || (host !== undefined && !isHost(host))) return undefined;
  return { host: host === undefined ? undefined : withoutBrackets(host), port: Number(port) };
}

function isHost(text: string): boolean {
  return text.startsWith('[') ? /^\[[0-9a-f.]*:[0-9a-f:.]*(%\w+)?\]$/i.test(text) : text !== '';
}

function isPort(text: string): boolean {
  return text !== '' && Number(text) >= 1 && Number(text) <= 65_535;
}

function bracketed(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}
