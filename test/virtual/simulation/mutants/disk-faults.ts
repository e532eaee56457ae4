import { type Effect, type QuorumMessage, type LinkId } from '@corral/zab';
import { ReplicaWrapper } from './replica-wrapper.js';

/** Acknowledges proposals as soon as they are written. */
export class AcknowledgesBeforeSync extends ReplicaWrapper {
  override takeEffects(): Effect[] {
    const effects = super.takeEffects();
    if (!effects.some(({ kind }) => kind === 'append')) return effects;
    this.replica.logSynced(this.replica.lastZxid);
    return [...effects, ...super.takeEffects()];
  }
}

/** Acknowledges NEWLEADER before the synchronized log is durable. */
export class AcknowledgesNewLeaderBeforeSync extends ReplicaWrapper {
  override receive(link: LinkId, message: QuorumMessage): void {
    if (message.kind === 'new-leader') this.replica.logSynced(this.replica.lastZxid);
    super.receive(link, message);
  }
}

/** Accepts epochs before they are durable. */
export class AcceptsEpochBeforeItIsStored extends ReplicaWrapper {
  override takeEffects(): Effect[] {
    const effects = super.takeEffects();
    const store = effects.find((effect) => effect.kind === 'store-epochs');
    if (store?.kind !== 'store-epochs') return effects;
    this.replica.epochsStored(store.acceptedEpoch, store.currentEpoch);
    return [...effects.filter((effect) => effect !== store), ...this.takeEffects()];
  }
}

/** Skips a few proposals. */
export class SkipsProposals extends ReplicaWrapper {
  #appends = 0;

  override takeEffects(): Effect[] {
    return super.takeEffects().filter((effect) => {
      if (effect.kind !== 'append') return true;
      this.#appends += 1;
      return this.#appends % 12 !== 0;
    });
  }
}

/** Ignores truncations. */
export class DoesNotTruncate extends ReplicaWrapper {
  override takeEffects(): Effect[] {
    const effects = super.takeEffects();
    if (!effects.some(({ kind }) => kind === 'truncate')) return effects;
    this.replica.logTruncated();
    return [...effects.filter(({ kind }) => kind !== 'truncate'), ...super.takeEffects()];
  }
}

/** Applies uncommitted proposals. */
export class AppliesUncommitted extends ReplicaWrapper {
  override takeEffects(): Effect[] {
    return super
      .takeEffects()
      .flatMap((effect): Effect[] =>
        effect.kind === 'append' ? [effect, { kind: 'commit', through: effect.zxid }] : [effect],
      );
  }
}

/** Applies a COMMIT that arrives before UPTODATE. */
export class AppliesCommitsBeforeUpToDate extends ReplicaWrapper {
  override receive(link: LinkId, message: QuorumMessage): void {
    super.receive(link, message);
    if (message.kind === 'commit' && this.state.phase === 'synchronization') this.#through = message.zxid;
  }

  #through: Extract<QuorumMessage, { kind: 'commit' }>['zxid'] | undefined;

  override takeEffects(): Effect[] {
    const effects = super.takeEffects();
    if (this.#through !== undefined) effects.push({ kind: 'commit', through: this.#through });
    this.#through = undefined;
    return effects;
  }
}
