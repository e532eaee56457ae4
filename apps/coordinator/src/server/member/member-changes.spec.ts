import { beforeEach, describe, expect, it } from '@jest/globals';
import { parseEnsemble } from '@corral/model';
import type { PeerEndpoint } from '@corral/net';
import { MemberChanges } from './member-changes.js';

const member = (id: number, quorumPort: number, clientPort = 2180 + id): string =>
  `server.${String(id)}=127.0.0.1:${String(quorumPort)}:${String(quorumPort + 1000)}:participant;127.0.0.1:${String(clientPort)}`;
const ensemble = (version: number, ...members: string[]): string =>
  [...members, `version=${version.toString(16)}`].join('\n');

describe('a reconfig', () => {
  /** What member 1 was told to listen at, in order. */
  let opened: (number | readonly number[])[];
  /** The quorum ports at which it would reach the others. */
  let reached: number[];
  const other = member(2, 2889);

  beforeEach(() => {
    opened = [];
  });

  /** Member 1, which listens at the ports of its file: 2888, 3888 and 2181. */
  const start = (version: number): MemberChanges => {
    const network = {
      reconfigure: (members: readonly PeerEndpoint[]) => {
        reached = members.flatMap(({ addresses, serverId }) => (serverId === 1 ? [] : [addresses[0]!.quorumPort]));
      },
      listenAt: (ports: readonly number[]) => opened.push(ports),
    };
    const file = parseEnsemble(ensemble(version, member(1, 2888), other))!;
    const changes = new MemberChanges({
      config: { clientPort: 2181, file: undefined, peerAddresses: [] },
      ensemble: { serverId: 1, version, self: file.members[0], members: file.members },
      allowList: {},
      election: network,
      quorum: network,
      moveClients: ({ port }: { port: number }) => Promise.resolve(opened.push(port)),
      logger: () => undefined,
    } as never);
    changes.opened();
    return changes;
  };

  it('has a member open its new ports, also when it was removed and is added again with others', () => {
    const changes = start(0);
    const [first, moved] = [member(1, 2888), member(1, 2890, 2191)];
    changes.configured(ensemble(1, first, other), undefined);
    changes.configured(ensemble(2, other), undefined);
    expect(opened).toEqual([]);
    changes.configured(ensemble(2, other), ensemble(3, other, moved));
    expect(opened).toEqual([[2890], [3890]]);
    changes.configured(ensemble(3, other, moved), undefined);
    expect(opened).toEqual([[2890], [3890], 2191]);
  });

  it('is followed by a member that was down when it was committed', () => {
    start(1).configured(ensemble(2, member(1, 2890), other), undefined);
    expect(opened).toEqual([[2890], [3890]]);
  });

  it('brings the addresses of the others, which are those of the configuration file until then', () => {
    const changes = start(0);
    changes.configured(ensemble(2 ** 32, member(1, 2888), member(2, 12_889)), undefined);
    expect(reached).toEqual([2889]);
    changes.configured(ensemble(2 ** 32 + 1, member(1, 2888), member(2, 12_889)), undefined);
    expect(reached).toEqual([12_889]);
  });

  it('leaves the ports of a member alone that the others reach at mapped ones', () => {
    const changes = start(0);
    const mapped = ensemble(1, member(1, 12_888, 12_181), other);
    // After a restart, until the member knows that the members in its tree are committed.
    changes.configured(ensemble(0, member(1, 2888), other), mapped);
    changes.configured(mapped, undefined);
    changes.configured(ensemble(2, member(1, 12_890, 12_182), other), undefined);
    expect(opened).toEqual([]);
  });
});
