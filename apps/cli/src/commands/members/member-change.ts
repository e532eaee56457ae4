import { type EnsembleServer, type EnsembleServers, formatServer, parseServer, SERVER_FORM } from '@corral/model';
import { CommandFailedError, UsageError } from '../../command.js';

/** A change of an ensemble's members, and what they are then. */
export interface MemberChange {
  /** `server.4=…`, for a `reconfig`. */
  readonly joining: readonly string[];
  readonly leaving: readonly string[];
  readonly after: readonly EnsembleServer[];
}

/** `add`, `delete` and `promote`, each with its arguments. */
export const CHANGES: Readonly<
  Record<'add' | 'delete' | 'promote', (current: EnsembleServers, args: readonly string[]) => MemberChange>
> = {
  add: (current, lines) => {
    const joining = lines.map(parseLine);
    const change = joined(current, joining);
    checkClientPorts(current.members, joining, change.after);
    return change;
  },
  delete: ({ members }, ids) => {
    for (const id of ids) memberOf(members, id);
    return { joining: [], leaving: ids, after: members.filter(({ id }) => !ids.includes(String(id))) };
  },
  promote: (current, ids) => {
    const observers = ids.map((id) => memberOf(current.members, id));
    const voter = observers.find(({ role }) => role === 'participant');
    if (voter !== undefined) throw new CommandFailedError(`member ${String(voter.id)} votes already`);
    return joined(
      current,
      observers.map((member) => ({ ...member, role: 'participant' })),
    );
  },
};

function joined({ members }: EnsembleServers, joining: readonly EnsembleServer[]): MemberChange {
  const after = new Map([...members, ...joining].map((member) => [member.id, member]));
  return {
    joining: joining.map((member) => `server.${String(member.id)}=${formatServer(member)}`),
    leaving: [],
    after: [...after.values()].sort((a, b) => a.id - b.id),
  };
}

const hasClientPort = ({ client }: EnsembleServer): boolean => client !== undefined;

/** A missing client port is a mistake, unless the whole ensemble is or becomes TLS-only. The leader rejects new members in that transition. */
function checkClientPorts(
  before: readonly EnsembleServer[],
  joining: readonly EnsembleServer[],
  after: readonly EnsembleServer[],
): void {
  const portless = joining.find((member) => !hasClientPort(member));
  if (portless === undefined || !before.some(hasClientPort)) return;
  if (!after.some(hasClientPort) && after.length === before.length) return;
  const ids = before.map(({ id }) => id).join(', ');
  throw new UsageError(
    `give member ${String(portless.id)} with a client port like the others, such as ";2181"; to serve only TLS, list exactly the members ${ids}, all without one`,
  );
}

/** A reconfig moves a client listener, but never closes it. */
export function clientPortNotes(before: readonly EnsembleServer[], after: readonly EnsembleServer[]): string[] {
  if (!before.some(hasClientPort) || after.some(hasClientPort)) return [];
  return [
    'the plain client ports stay open until you restart each member with secureClientPort and without clientPort (corral.yaml: clients.plainEnabled: false)',
  ];
}

function parseLine(text: string): EnsembleServer {
  const [, id = '', value = ''] = /^(?:server\.)?(\d{1,10})=(.+)$/.exec(text) ?? [];
  const member = id === '' ? undefined : parseServer(Number(id), value);
  if (member !== undefined) return member;
  throw new UsageError(`a member is <number>=${SERVER_FORM}, not ${JSON.stringify(text)}`);
}

function memberOf(members: readonly EnsembleServer[], id: string): EnsembleServer {
  const member = members.find((each) => String(each.id) === id);
  if (member !== undefined) return member;
  throw new CommandFailedError(`there is no member ${id}; there are ${members.map((each) => each.id).join(', ')}`);
}
