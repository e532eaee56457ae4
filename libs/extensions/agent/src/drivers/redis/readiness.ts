/**
 * These functions report what would go wrong in a failover. Their texts hold no figure that changes all the time, because each change is
 * written to the ensemble.
 */
import type { Condition } from '@corral/failover';
import type { Finding } from '../../findings.js';
import { countAcknowledging, type RedisInfo } from './info.js';
import type { Profile, Settings } from './profile.js';
import { hashesOf, USER_PREFIX } from './standby-users.js';

/** Each limit, and what the primary needs of it now. */
const LIMITS = [
  { name: 'maxmemory', needOf: (info: RedisInfo) => info.usedBytes, effect: 'evict keys or refuse writes' },
  { name: 'maxclients', needOf: (info: RedisInfo) => info.clientCount, effect: 'refuse clients' },
  { name: 'databases', needOf: (info: RedisInfo) => info.databasesInUse, effect: 'lack databases' },
  { name: 'proto-max-bulk-len', needOf: () => 0, effect: 'refuse large values' },
] as const;

const limitOf = (text: string): number => Number(text) || Infinity;

export const requiredReplicasOf = (settings: Settings): number =>
  settings['min-replicas-max-lag'] === '0' ? 0 : Number(settings['min-replicas-to-write']);

/** What would keep this server from doing a primary's work. `survivorCount` is how many standbys it would have after a failover, if that is known. */
export function ownFindings({ info, settings }: Omit<Profile, 'users'>, survivorCount = Infinity): Finding[] {
  const texts: string[] = [];
  if (info.isAofOn && info.hasAofFailed)
    texts.push('Redis cannot write its append-only file, so it refuses writes as a primary; check its disk');
  if (info.hasSaveFailed && settings.save !== '' && settings['stop-writes-on-bgsave-error'] === 'yes')
    texts.push('the last snapshot failed, so Redis refuses writes as a primary; check its disk, then run BGSAVE');
  if (!info.isPrimary && settings['replica-ignore-maxmemory'] === 'no' && settings.maxmemory !== '0')
    texts.push('with replica-ignore-maxmemory no, this standby may evict keys that the primary has; set it to yes');
  if (requiredReplicasOf(settings) > survivorCount) {
    texts.push(
      `min-replicas-to-write is ${requiredReplicasOf(settings)}, but a failover would leave ${survivorCount} standbys, so it would refuse writes; lower it, or add a standby`,
    );
  }
  return texts.map((text) => ({ kind: 'unready', text }));
}

/**
 * Reports a primary that refuses writes for lack of replicas. It went on answering writes for `min-replicas-max-lag` after they had
 * stopped receiving, so a failover would lose those, and only an operator may choose that.
 */
export function whyWritesAreRefused({ info, settings }: Omit<Profile, 'users'>): string | undefined {
  const good = info.replicas.filter(({ lagS }) => lagS <= Number(settings['min-replicas-max-lag']));
  if (good.length >= requiredReplicasOf(settings)) return undefined;
  return 'the primary refuses every write, because it has fewer replicas than min-replicas-to-write; repair their links, lower that setting, or force a failover that accepts the loss of the writes that the replicas lack';
}

/** Redis uses `tls-replication` only as a replica, so a primary may never have needed it. `port` is where the agent reaches the server. */
export function tlsFindings(
  settings: Pick<Settings, 'port' | 'tls-port' | 'tls-replication'>,
  port: number,
): Finding[] {
  const isReachedOverTls = settings.port === '0' || settings['tls-port'] === String(port);
  if (!isReachedOverTls || settings['tls-replication'] !== 'no') return [];
  const text =
    'it is reached over TLS, but tls-replication is no, so it could not replicate from another server; set it to yes, also in its file';
  return [{ kind: 'unready', text }];
}

/** How a standby would fall short of its primary. */
export function compare(own: Profile, primary: Profile): Finding[] {
  const findings: Finding[] = [];
  for (const { effect, name, needOf } of LIMITS) {
    const [ours, theirs] = [own.settings[name], primary.settings[name]];
    if (limitOf(ours) >= limitOf(theirs)) continue;
    const isExceeded = needOf(primary.info) > limitOf(ours);
    const text = `${name} is ${ours} here and ${theirs === '0' ? 'unlimited' : theirs} on the primary, so after a failover it ${isExceeded ? 'would' : 'could'} ${effect}; raise it`;
    findings.push({ kind: isExceeded ? 'unready' : 'warning', text });
  }
  const differs = (name: keyof Settings): void => {
    const [ours, theirs] = [own.settings[name], primary.settings[name]];
    const text = `${name} is ${ours} here and ${theirs} on the primary, so a failover would change it; make them equal`;
    if (ours !== theirs) findings.push({ kind: 'warning', text });
  };
  if (own.settings.maxmemory !== '0') differs('maxmemory-policy');
  if (primary.settings.appendonly === 'yes') differs('appendonly');
  const lockedOut = [...primary.users].filter(
    ([name, rules]) => !name.startsWith(USER_PREFIX) && !canLogIn(rules, own.users.get(name)),
  );
  if (lockedOut.length === 0) return findings;
  const names = lockedOut.map(([name]) => name).join(', ');
  const text = `ACL users of the primary are missing here, are off or lack a password, so their clients could not log in after a failover: ${names}; Redis does not replicate users, so set them on every server`;
  return [...findings, { kind: 'unready', text }];
}

function canLogIn(onPrimary: readonly string[], here: readonly string[] = []): boolean {
  if (!onPrimary.includes('on')) return true;
  if (!here.includes('on')) return false;
  if (here.includes('nopass')) return true;
  return !onPrimary.includes('nopass') && hashesOf(onPrimary).every((hash) => here.includes(hash));
}

/** Reports which replicas `WAIT` counts on a primary. `clients` are the lines of `CLIENT LIST TYPE replica`. */
export function acknowledgementsOf(
  info: RedisInfo,
  clients: readonly string[],
): Pick<Condition, 'acknowledgingCount' | 'notSynchronous'> {
  // A connection that only takes a snapshot has sent no acknowledgement.
  const links = clients.filter((line) => line.includes(' cmd=replconf'));
  const strangers = links.filter((line) => !line.includes(` user=${USER_PREFIX}`));
  const acknowledgingCount = Math.min(countAcknowledging(info), clients.length - strangers.length);
  if (strangers.length === 0) return { acknowledgingCount };
  const hosts = [...new Set(strangers.map((line) => / addr=(\S+):\d+ /.exec(line)?.[1]))].join(', ');
  return {
    acknowledgingCount,
    notSynchronous: `WAIT also counts a replica outside the group, at ${hosts}; start its agent, or detach it`,
  };
}
