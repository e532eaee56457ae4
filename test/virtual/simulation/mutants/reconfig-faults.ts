import {
  type Configuration,
  type Effect,
  type Epochs,
  Replica,
  type ReplicaOptions,
  type StoredLog,
} from '@corral/zab';
import { ReplicaWrapper } from './replica-wrapper.js';

/** What a replica does with configurations, behind its interface. */
interface ConfigurationsInside {
  adopt(configuration: Configuration): void;
  truncated(to: number): void;
}

abstract class MisreadsReconfigs extends ReplicaWrapper {
  override takeEffects(): Effect[] {
    const effects = super.takeEffects();
    for (const effect of effects) {
      if (effect.kind !== 'configuration' || effect.proposed === undefined) continue;
      this.misread(this.replica.configuration as unknown as ConfigurationsInside, effect.proposed);
    }
    return effects;
  }

  protected abstract misread(inside: ConfigurationsInside, proposed: Configuration): void;
}

/** Counts quorums of the new members alone as soon as a reconfig is in the log. */
export class ObeysProposedReconfigs extends MisreadsReconfigs {
  protected override misread(inside: ConfigurationsInside, proposed: Configuration): void {
    inside.adopt(proposed);
  }
}

/** Goes on with the old members. */
export class IgnoresReconfigs extends MisreadsReconfigs {
  protected override misread(inside: ConfigurationsInside, { version }: Configuration): void {
    inside.truncated(version - 1);
  }
}

/** After a crash it reads the members from its configuration file again. */
export function forgetsReconfigs(options: ReplicaOptions, history: StoredLog, epochs: Epochs): Replica {
  const { configurations } = options;
  if (configurations === undefined) return new Replica(options, history, epochs);
  const forgetful = {
    stored: () => [],
    proposedBy: configurations.proposedBy.bind(configurations),
    parse: () => undefined,
    withVersion: configurations.withVersion.bind(configurations),
  };
  return new Replica({ ...options, configurations: forgetful }, history, epochs);
}
