import type { IncomingTree, OutgoingTree, ReplicaStorage } from '@corral/member';
import {
  checkTreeExists,
  type TreeFileDamagedError,
  EpochFiles,
  FileTransactionLog,
  IncomingSnapshot,
  installSnapshot,
  LmdbTreeStore,
} from '@corral/storage';
import type { Logger, Zxid } from '@corral/primitives';
import { memberFilesOf, type StorageLayout } from './storage-layout.js';
import { verifyAtStart } from '../repair/tree-care.js';

/** More than a member alone keeps: a learner that was away for a while gets the rest of the log and not the whole tree. */
const LOG_SEGMENTS_KEPT = 8;

/** What storage works with. */
export interface FileReplicaStorageOptions {
  readonly layout: StorageLayout;
  readonly logger: Logger;
  readonly onFlushed: (durationMs: number, records: number) => void;
  readonly onReaderAge: (ageMs: number) => void;
  readonly onFailed: (error: Error) => void;
  readonly onDamaged: (error: TreeFileDamagedError) => void;
  /** A member without data has synchronized with a leader. */
  readonly onFirstEpoch: () => void;
}

/** Tree, log and epochs of a member of an ensemble, in files. */
export class FileReplicaStorage implements ReplicaStorage {
  readonly #options: FileReplicaStorageOptions;
  readonly #epochs: EpochFiles;
  #store: LmdbTreeStore;
  #log: FileTransactionLog;
  /** The step that completes or installs a snapshot. */
  #installing: Promise<void> | undefined;
  #isAbandoned = false;

  private constructor(options: FileReplicaStorageOptions, store: LmdbTreeStore, log: FileTransactionLog) {
    const { layout } = options;
    this.#options = options;
    this.#store = store;
    this.#log = log;
    const lastZxid = log.lastZxid > store.state.appliedZxid ? log.lastZxid : store.state.appliedZxid;
    this.#epochs = EpochFiles.open({ directory: layout.apacheSnapshotDirectory, lastZxid });
  }

  /** Opens what is there, a leader's tree that was complete when the last process ended among it. */
  static async open(options: FileReplicaStorageOptions): Promise<FileReplicaStorage> {
    const { layout, logger } = options;
    if (installSnapshot(layout.treeFile, layout.logDirectory))
      logger('info', 'took up the tree that the leader had sent');
    checkTreeExists(memberFilesOf(layout));
    const store = openStore(options);
    try {
      verifyAtStart(store, layout.treeFile);
      return new FileReplicaStorage(options, store, openLog(options, store));
    } catch (error) {
      await store.abandon();
      throw error;
    }
  }

  get store(): LmdbTreeStore {
    return this.#store;
  }

  get log(): FileTransactionLog {
    return this.#log;
  }

  get acceptedEpoch(): number {
    return this.#epochs.acceptedEpoch;
  }

  get currentEpoch(): number {
    return this.#epochs.currentEpoch;
  }

  storeEpochs(acceptedEpoch: number, currentEpoch: number): void {
    if (acceptedEpoch !== this.#epochs.acceptedEpoch) this.#epochs.storeAcceptedEpoch(acceptedEpoch);
    const before = this.#epochs.currentEpoch;
    if (currentEpoch === before) return;
    this.#epochs.storeCurrentEpoch(currentEpoch);
    if (before === 0) this.#options.onFirstEpoch();
  }

  openSnapshot(): OutgoingTree {
    return this.#store.openSnapshot();
  }

  receiveSnapshot(announcedZxid: Zxid): IncomingTree {
    const snapshot = new IncomingSnapshot(this.#options.layout.treeFile, this.#options.logger, announcedZxid);
    return {
      get znodeCount() {
        return snapshot.znodeCount;
      },
      get sizeBytes() {
        return snapshot.sizeBytes;
      },
      push: (chunk) => snapshot.push(chunk),
      complete: (zxid) => (this.#installing = this.#isAbandoned ? snapshot.abandon() : snapshot.complete(zxid)),
      abandon: () => snapshot.abandon(),
    };
  }

  install(): Promise<void> {
    if (this.#isAbandoned) return Promise.reject(new Error('the member has given up its files'));
    return (this.#installing = this.#install());
  }

  async #install(): Promise<void> {
    const { layout } = this.#options;
    this.#log.close();
    await this.#store.abandon();
    installSnapshot(layout.treeFile, layout.logDirectory);
    this.#store = openStore(this.#options);
    this.#log = openLog(this.#options, this.#store);
  }

  /** Closes both without writing the tree. */
  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    await this.#installing?.catch(() => undefined);
    this.#log.close();
    await this.#store.abandon();
  }

  /** Makes the tree durable and closes both. */
  async close(): Promise<void> {
    this.#log.close();
    await this.#store.close();
  }
}

function openStore(options: FileReplicaStorageOptions): LmdbTreeStore {
  const { layout, logger, onDamaged, onFailed, onFlushed, onReaderAge } = options;
  return LmdbTreeStore.open({ file: layout.treeFile, logger, onFlushed, onReaderAge, onFailed, onDamaged });
}

function openLog({ layout, logger }: FileReplicaStorageOptions, store: LmdbTreeStore): FileTransactionLog {
  return FileTransactionLog.open({
    directory: layout.logDirectory,
    appliedZxid: store.flushedZxid,
    logger,
    segmentsKept: LOG_SEGMENTS_KEPT,
  });
}
