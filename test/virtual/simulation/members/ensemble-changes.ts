import type { ServerId } from '@corral/primitives';
import type { Prng } from '../../../harness/prng.js';
import type { Request } from './requests.js';

const lineOf = (id: ServerId, role: 'participant' | 'observer'): string =>
  `server.${String(id)}=127.0.0.1:${String(2000 + id)}:${String(3000 + id)}:${role}`;

/** The members of a new ensemble, as their configuration files name them. */
export function initialMembers(participants: readonly ServerId[], observers: readonly ServerId[]): string {
  const lines = [
    ...participants.map((id) => lineOf(id, 'participant')),
    ...observers.map((id) => lineOf(id, 'observer')),
  ];
  return [...lines, 'version=0'].join('\n');
}

/** Draws a change that costs no client its connection. One member leaves the ensemble and joins it again, and often leads when it leaves. */
export function drawChange(prng: Prng, participants: readonly ServerId[], wanderer: ServerId): Request {
  const serverId = prng.chance(0.4) ? wanderer : prng.pick(participants);
  if (prng.chance(0.5)) return { kind: 'transferLeadership', serverId };
  const leaves = prng.chance(0.5);
  return {
    kind: 'reconfig',
    joiningServers: leaves ? null : lineOf(wanderer, 'participant'),
    leavingServers: leaves ? String(wanderer) : null,
  };
}
