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
    const needsClientPort = current.members.some(({ client }) => client !== undefined);
    return joined(
      current,
      lines.map((line) => parseLine(line, needsClientPort)),
    );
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

/** Members that take clients by TLS only have no client port here. */
function parseLine(text: string, needsClientPort: boolean): EnsembleServer {
  const [, id = '', value = ''] = /^(?:server\.)?(\d{1,10})=(.+)$/.exec(text) ?? [];
  const member = id === '' ? undefined : parseServer(Number(id), value);
  if (member !== undefined && (member.client !== undefined || !needsClientPort)) return member;
  const port = needsClientPort ? ', with a client port like the others' : '';
  throw new UsageError(`a member is <number>=${SERVER_FORM}${port}, not ${JSON.stringify(text)}`);
}

function memberOf(members: readonly EnsembleServer[], id: string): EnsembleServer {
  const member = members.find((each) => String(each.id) === id);
  if (member !== undefined) return member;
  throw new CommandFailedError(`there is no member ${id}; there are ${members.map((each) => each.id).join(', ')}`);
}
