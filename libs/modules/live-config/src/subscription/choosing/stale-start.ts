import type { InstanceIdentity } from '../../records/rollout-spec.js';
import type { ConfigClient } from '../../znodes/client-port.js';
import { ScopeReader } from '../../znodes/scope-reader.js';
import type { ConfigSnapshot } from '../types.js';
import { Peers } from './peers.js';
import { ReleaseChooser, type ReleaseChooserInputs } from './release-chooser.js';
import { releasesFor } from './release-loader.js';

/** Who starts. Without an identity it takes the stable release. */
export interface StaleStart extends Omit<ReleaseChooserInputs, 'reader' | 'peers' | 'source'> {
  readonly root: string;
  readonly identity: InstanceIdentity | undefined;
  readonly consultsPeers: boolean;
}

/**
 * Chooses a first configuration from a member without a quorum, by the rules of any start. `undefined`: the signal aborted first, the client
 * does not read stale data, or the member has no acceptable release.
 */
export async function chooseStale(client: ConfigClient, start: StaleStart): Promise<ConfigSnapshot | undefined> {
  const { consultsPeers, identity, root, scope } = start;
  const choose = async (member: ConfigClient, signal: AbortSignal): Promise<ConfigSnapshot | undefined> => {
    const reader = new ScopeReader(member, root);
    const [defaults, own] = await Promise.all([
      reader.current({ namespace: scope.namespace }, signal),
      reader.current(scope, signal),
    ]);
    // What is lost must not pass for an empty configuration.
    if ([defaults, own].some(({ current, damage }) => damage !== undefined && current.lastRelease === 0)) return;
    const { acks } = reader.paths(scope);
    const peers = consultsPeers && identity ? new Peers(member, acks, { ...scope, ...identity }, signal) : undefined;
    const chooser = new ReleaseChooser({ ...start, reader, peers, signal, source: 'read-only-member' });
    const current = { defaults: defaults.current, own: own.current };
    return (await chooser.choose(current, releasesFor(current, identity), true)).accepted?.snapshot;
  };
  return client.readStale?.(choose, { signal: start.signal });
}
