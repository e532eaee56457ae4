import type { ServerId } from '@corral/primitives';
import { type Configuration, type ConfigurationSource, majorityQuorums } from '@corral/zab';
import { bytesOf, type Disk, textOf } from './disk.js';

/** Participants and observers. */
export interface SimulatedMembers {
  readonly participants: readonly ServerId[];
  readonly observers: readonly ServerId[];
}

const RECONFIG = /^(\S+) sets members ([\d,]+)\/([\d,]*)\nversion=([0-9a-f]+)$/;

/** The transaction that makes these the members, as number `version`. `id` tells equal ones apart. */
export function reconfigText(id: string, { participants, observers }: SimulatedMembers, version: number): string {
  return `${id} sets members ${participants.join(',')}/${observers.join(',')}\nversion=${version.toString(16)}`;
}

/** The configuration in a text of `reconfigText`; undefined for any other text. */
export function configurationOf(text: string): Configuration | undefined {
  const [, , participants, observers, version] = RECONFIG.exec(text) ?? [];
  if (participants === undefined || observers === undefined || version === undefined) return undefined;
  return {
    version: Number.parseInt(version, 16),
    quorums: majorityQuorums(idsOf(participants)),
    observers: idsOf(observers),
    text: bytesOf(text),
  };
}

const idsOf = (text: string): ServerId[] =>
  text
    .split(',')
    .filter((id) => id !== '')
    .map((id) => Number(id) as ServerId);

/** Finds the configurations on a simulated disk. */
export class SimulatedConfigurations implements ConfigurationSource {
  readonly #disk: Disk;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  stored(): readonly Configuration[] {
    return this.#disk
      .transactions()
      .map(({ text }) => configurationOf(text))
      .filter((configuration) => configuration !== undefined);
  }

  proposedBy(transaction: Uint8Array): Configuration | undefined {
    return configurationOf(textOf(transaction));
  }

  parse(text: Uint8Array): Configuration | undefined {
    return configurationOf(textOf(text));
  }

  withVersion({ quorums, observers }: Configuration, version: number): Configuration {
    return configurationOf(reconfigText('initial', { participants: quorums.participants, observers }, version))!;
  }
}
