import { formatHost } from '@corral/primitives';
import type { CallOptions } from '../call-options.js';
import type { Client } from '../client.js';
import { contextOf } from '../context.js';
import { undefinedIfMissing } from '../errors/if-missing.js';
import { sendFourLetterWord } from '../session/four-letter-word.js';
import { type MemberAddress, memberAddresses } from './member-addresses.js';
import { type LinkedMember, MEMBER_MS_MAX, MemberLinks } from './member-links.js';

const REPORT_BYTES_MAX = 4096;

export interface MemberRole {
  /** The id of the member. A standalone server has 0. */
  readonly id: number;
  /** The member's addresses for peers and for clients. */
  readonly hosts: readonly string[];
  /** The machine that the member says it runs on. This is absent if it does not answer, and for Apache ZooKeeper. */
  readonly host?: LinkedMember['host'];
  readonly votes: boolean;
  /** This is set if the member has answered a survey. */
  readonly isCurrentRelease?: true;
  readonly state: 'leading' | 'following' | 'unknown';
}

/** The configured members, and what each says of itself now. */
export async function readMembers(client: Client, call?: CallOptions): Promise<MemberRole[]> {
  const config = (await client.getConfig(call).catch(undefinedIfMissing))?.data.toString() ?? '';
  const named = contextOf(client).driver.settings.servers.hosts;
  const lines = [...config.matchAll(/^server\.(\d+)=(?:\[([^\]]+)\]|([^:]+)):(.*)$/gm)];
  const { gap, members } = await MemberLinks.of(client).reach();
  if (lines.length === 0) {
    return [{ id: 0, hosts: named.map(({ host }) => host), host: members[0]?.host, votes: true, state: 'leading' }];
  }
  const addresses = memberAddresses(config, named.map(formatHost).join());
  return Promise.all(
    lines.map(async ([, number, bracketed, plain, rest]): Promise<MemberRole> => {
      const id = Number(number);
      const address = addresses.find((each) => each.id === id);
      const linked = members.find(({ serverId }) => serverId === id);
      const member = {
        id,
        hosts: [bracketed ?? plain!, ...(address ? [address.host] : [])],
        votes: !rest!.includes(':observer'),
      };
      if (linked !== undefined)
        return {
          ...member,
          host: linked.host,
          isCurrentRelease: true,
          state: linked.isLeader ? 'leading' : 'following',
        };
      return { ...member, state: gap === 'unsupported' && address ? await stateByWord(client, address) : 'unknown' };
    }),
  );
}

async function stateByWord(client: Client, { host, port }: MemberAddress): Promise<MemberRole['state']> {
  if (port === undefined) return 'unknown';
  const { timers, transport } = contextOf(client).driver.settings;
  const options = {
    address: { host, port },
    timers,
    transport,
    timeoutMs: MEMBER_MS_MAX,
    sizeBytesMax: REPORT_BYTES_MAX,
  };
  const report = await new Promise<string | undefined>((resolve) => sendFourLetterWord(options, 'srvr', resolve));
  const mode = /^Mode: (leader|follower|observer)$/m.exec(report ?? '')?.[1];
  if (mode === undefined) return 'unknown';
  return mode === 'leader' ? 'leading' : 'following';
}
