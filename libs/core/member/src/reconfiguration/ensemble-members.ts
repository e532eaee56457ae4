import { OpCode } from '@corral/model';
import { counterOf, type Logger, type Zxid } from '@corral/primitives';
import { readTransaction, RecordReader } from '@corral/wire';
import type { Configuration, ConfigurationEffect, ConfigurationSource, TransactionLog } from '@corral/zab';
import { CONFIG_PATH, dataOf, type Tree } from '@corral/znode';
import type { Connection } from '../connections/connection.js';
import { showMembers } from '../replication/open-tree.js';
import type { EnsembleOptions, EnsemblePorts } from '../replication/options.js';
import { configurationOf, parseConfiguration } from './configuration-text.js';

/** Keeps `/zookeeper/config`, and tells the surroundings of this member whom the ensemble consists of. */
export class EnsembleMembers {
  /** Undefined when the members are fixed. */
  readonly source: ConfigurationSource | undefined;
  readonly #options: Pick<EnsembleOptions, 'configText' | 'reconfigEnabled'>;
  readonly #ports: Pick<EnsemblePorts, 'configured' | 'storage'> & { readonly logger: Logger };
  readonly #tree: () => Tree<Connection>;

  constructor(options: EnsembleOptions, ports: EnsemblePorts, tree: () => Tree<Connection>) {
    this.#options = options;
    this.#ports = ports;
    this.#tree = tree;
    if (!options.reconfigEnabled) return;
    this.source = new StoredConfigurations({
      shown: () => membersIn(tree()),
      unapplied: () => ports.storage.log.read(tree().appliedZxid),
    });
  }

  /** A tree was opened: shows the members of the configuration file in it, unless it has newer ones. */
  show(tree: Tree<Connection>): void {
    const { configText, reconfigEnabled } = this.#options;
    const inTree = versionIn(tree);
    const inFile = parseConfiguration(Buffer.from(configText))?.version ?? 0;
    if (!reconfigEnabled || inTree <= inFile) showMembers(tree, this.#ports.storage.store, configText);
  }

  /** The members have changed, or are about to. */
  configured({ committed, proposed }: ConfigurationEffect): void {
    const { configured, logger, storage } = this.#ports;
    const text = textOf(committed);
    logger('info', proposed === undefined ? 'changed members' : 'proposed members', {
      version: (proposed ?? committed).version.toString(16),
      participants: (proposed ?? committed).quorums.participants.join(','),
      observers: (proposed ?? committed).observers.join(',') || undefined,
    });
    // No transaction writes the version that a new ensemble gets with its first epoch. After a restart the tree can be ahead of the file.
    const isNewer = committed.version > versionIn(this.#tree());
    if (isNewer && counterOf(committed.version as Zxid) === 0) showMembers(this.#tree(), storage.store, text);
    configured?.(text, proposed && textOf(proposed));
  }
}

const textOf = ({ text }: Configuration): string => Buffer.from(text ?? []).toString();

function versionIn(tree: Tree<Connection>): number {
  return parseConfiguration(membersIn(tree) ?? new Uint8Array(0))?.version ?? 0;
}

function membersIn(tree: Tree<Connection>): Uint8Array | null {
  const record = tree.get(CONFIG_PATH);
  return record === undefined ? null : dataOf(record);
}

/** Where the type stands in a transaction: behind session, cxid, zxid and time. */
const TYPE_OFFSET = 28;

interface StoredConfigurationsPorts {
  /** The data of `/zookeeper/config`. */
  readonly shown: () => Uint8Array | null;
  /** The transactions that are not in the tree. */
  readonly unapplied: () => ReturnType<TransactionLog['read']>;
}

/** Finds the configurations of the ensemble in the tree and in transactions. */
class StoredConfigurations implements ConfigurationSource {
  readonly #ports: StoredConfigurationsPorts;
  readonly #reader = new RecordReader();

  constructor(ports: StoredConfigurationsPorts) {
    this.#ports = ports;
  }

  stored(): readonly Configuration[] {
    const found = [this.parse(this.#ports.shown() ?? new Uint8Array(0))];
    for (const { bytes } of this.#ports.unapplied()) found.push(this.proposedBy(bytes));
    return found.filter((configuration) => configuration !== undefined);
  }

  proposedBy(transaction: Uint8Array): Configuration | undefined {
    // This is called for every transaction, and the types of all others differ in the last byte or in the first.
    if (transaction[TYPE_OFFSET + 3] !== OpCode.reconfig || transaction[TYPE_OFFSET] !== 0) return undefined;
    const buffer = Buffer.from(transaction.buffer, transaction.byteOffset, transaction.length);
    const { change } = readTransaction(this.#reader.reset(buffer, 0, buffer.length));
    return change.type === OpCode.reconfig && change.data !== null ? this.parse(change.data) : undefined;
  }

  parse(text: Uint8Array): Configuration | undefined {
    const ensemble = parseConfiguration(text);
    return ensemble && configurationOf(ensemble);
  }

  withVersion({ text }: Configuration, version: number): Configuration {
    return configurationOf({ ...parseConfiguration(text!)!, version });
  }
}
