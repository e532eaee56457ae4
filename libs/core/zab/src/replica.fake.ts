import type { ServerId, Zxid } from '@corral/primitives';
import type { Effect } from './effects.js';
import type { Notification, ServerState, Vote } from './election-messages.js';
import type { Epochs, StoredLog } from './stored-state.js';
import type { LinkId } from './link.js';
import type { QuorumMessage } from './messages.js';
import type { ReplicaOptions } from './options.js';
import { majorityQuorums } from './quorum/verifiers.js';
import { Replica } from './replica.js';
import { timingOf } from './timing.js';

export const id = (value: number): ServerId => value as ServerId;
export const zxid = (epoch: number, counter: number): Zxid => (epoch * 2 ** 32 + counter) as Zxid;
export const link = (value: number): LinkId => value as LinkId;
export const bytes = Uint8Array.of(1, 2, 3);

/** The fingerprint of a transaction in a `storedLog`. */
export const fingerprintAt = (at: Zxid): number => at % 1000;

/** A log with these transactions, applied up to `applied`. */
export function storedLog(logged: readonly Zxid[], applied = 0 as Zxid, start = 0 as Zxid): StoredLog {
  return {
    lastZxid: logged.at(-1) ?? applied,
    appliedZxid: applied,
    startZxid: start,
    newestUpTo: (wanted) =>
      wanted < start ? undefined : logged.reduce((best, at) => (at <= wanted ? at : best), start),
    fingerprintOf: (wanted) => (logged.includes(wanted) ? fingerprintAt(wanted) : undefined),
  };
}

export interface TestReplicaOptions extends Partial<
  Pick<
    ReplicaOptions,
    'config' | 'configurations' | 'counterMax' | 'isFounded' | 'lostData' | 'quorums' | 'unseenEpochMax'
  >
> {
  readonly initLimit?: number;
  readonly votesWithoutData?: boolean;
}

/** A replica in an ensemble of three participants and two observers. The test plays its peers and its disk. */
export class TestReplica {
  readonly replica: Replica;

  constructor(
    serverId: number,
    log: StoredLog = storedLog([]),
    epochs: Epochs = { acceptedEpoch: 0, currentEpoch: 0 },
    { initLimit = 5, votesWithoutData, ...more }: TestReplicaOptions = {},
  ) {
    const options: ReplicaOptions = {
      serverId: id(serverId),
      quorums: majorityQuorums([id(1), id(2), id(3)]),
      observers: [id(4), id(5)],
      timing: timingOf({ tickMs: 20, tickTimeMs: 200, initLimit, syncLimit: 2, votesWithoutData }),
      config: null,
      ...more,
    };
    this.replica = new Replica(options, log, epochs);
    this.replica.start();
  }

  /** The effects of these kinds since the last call; all others are dropped. */
  take<Kind extends Effect['kind']>(...kinds: Kind[]): Extract<Effect, { kind: Kind }>[] {
    return this.replica
      .takeEffects()
      .filter((effect): effect is Extract<Effect, { kind: Kind }> => (kinds as string[]).includes(effect.kind));
  }

  /** The messages sent on any link since the last call. */
  sentMessages(): QuorumMessage[] {
    return this.take('send').map(({ message }) => message);
  }

  receiveVote(from: number, state: ServerState, round: number, vote: Vote): void {
    const notification: Notification = { state, electionEpoch: round, vote, config: null };
    this.replica.receiveNotification(id(from), notification);
  }

  ticks(count: number): void {
    for (let tick = 0; tick < count; tick += 1) this.replica.tick();
  }

  get state(): string {
    const { serverState, phase, leader } = this.replica.state;
    return `${serverState}/${phase}/${String(leader)}`;
  }
}

/** A dynamic configuration of this version. */
export const configOf = (version: string): Uint8Array =>
  Uint8Array.from(`server.1=a:2888:3888\nversion=${version}`, (character) => character.charCodeAt(0));

export const voteFor = (leader: number, last = 0 as Zxid, peerEpoch = 0): Vote => ({
  leader: id(leader),
  zxid: last,
  peerEpoch,
});

/** Member 3 of three, elected by member 2. */
export function newLeader(log?: StoredLog, epochs?: Epochs, more?: TestReplicaOptions): TestReplica {
  const member = new TestReplica(3, log, epochs, more);
  const { lastZxid } = log ?? storedLog([]);
  const currentEpoch = epochs?.currentEpoch ?? 0;
  member.replica.peerConnected(id(2));
  member.receiveVote(2, 'looking', 1, voteFor(3, lastZxid, currentEpoch));
  return member;
}

export function learnerInfo(
  serverId: number,
  acceptedEpoch: number,
  features?: number,
  configVersion = 0,
): QuorumMessage {
  return {
    kind: serverId > 3 ? 'observer-info' : 'follower-info',
    acceptedZxid: zxid(acceptedEpoch, 0),
    learner: { serverId: id(serverId), protocolVersion: 0x10000, configVersion, features },
  };
}
