import { type MemberOptions, type MemberPorts, SessionIds, StandaloneMember } from '@corral/member';
import type { Logger } from '@corral/primitives';
import { checkTreeExists, FileTransactionLog, LmdbTreeStore } from '@corral/storage';
import type { StorageLayout } from '../files/storage-layout.js';
import { refuseToServe, scrubberOf, type TreeCare, type TreeScrubber, verifyAtStart } from '../repair/tree-care.js';
import { HmacSessionPasswords, SessionIdFile } from '../sessions/session-passwords.js';
import type { ServedMember } from './served-member.js';

/** What a member works with that is the same whether it is alone or not. */
export type SharedPorts = Omit<MemberPorts, 'log' | 'store' | 'passwords' | 'sessionIds'>;

/** A lone member with its open files. */
interface OpenedFiles {
  readonly member: StandaloneMember;
  readonly log: FileTransactionLog;
  readonly store: LmdbTreeStore;
  readonly scrubber: TreeScrubber;
}

/** Opens a member that stands alone over its files. */
export async function openLoneMember(...parts: Parameters<typeof openFiles>): Promise<ServedMember> {
  let opened = await openFiles(...parts);
  let isReopening = false;
  const stop = async (): Promise<void> => {
    const { log, member, store } = opened;
    await member.stop();
    log.close();
    // The log has every acknowledged write, so a tree that cannot be written is no reason to fail the stop.
    await (member.failure === undefined ? store.close() : store.abandon());
  };
  return {
    get status() {
      return opened.member.status;
    },
    get isServing() {
      return !isReopening;
    },
    get requestsReceived() {
      return opened.member.requestsReceived;
    },
    get failure() {
      return opened.member.failure;
    },
    open: (channel) => opened.member.open(channel),
    tick: () => {
      if (isReopening) return;
      opened.member.tick();
      opened.scrubber.tick();
    },
    reopen: async () => {
      isReopening = true;
      await stop();
      opened = await openFiles(...parts);
      isReopening = false;
    },
    stop,
  };
}

async function openFiles(
  options: MemberOptions,
  layout: StorageLayout,
  ports: SharedPorts,
  storageLogger: Logger,
  care: TreeCare,
): Promise<OpenedFiles> {
  let member: StandaloneMember | undefined = undefined as StandaloneMember | undefined;
  checkTreeExists(layout);
  const store = LmdbTreeStore.open({
    file: layout.treeFile,
    logger: storageLogger,
    // Flushes end in a later turn of the loop, when the member is there.
    onFlushed: (durationMs, records) => member?.treeFlushed(durationMs, records),
    onReaderAge: care.metrics.readerObserved,
    onFailed: (error) => member?.treeFailed(error),
    // Until then the error fails the start.
    onDamaged: (error) => {
      if (member !== undefined) refuseToServe(error, care);
    },
  });
  verifyAtStart(store, layout.treeFile);
  const scrubber = scrubberOf(care, () => store);
  const log = FileTransactionLog.open({
    directory: layout.logDirectory,
    appliedZxid: store.flushedZxid,
    logger: storageLogger,
  });
  member = new StandaloneMember(options, {
    ...ports,
    log,
    store,
    backups: { openSnapshot: () => store.openSnapshot(), readLog: (after) => log.read(after) },
    passwords: HmacSessionPasswords.open(layout.homeDirectory),
    sessionIds: new SessionIds(options.serverId, ports.clock.wallClockMs(), new SessionIdFile(layout.homeDirectory)),
  });
  // The first start leaves a whole tree on disk, for operators who look into the directory.
  if (store.flushedZxid === 0) await store.flushAll();
  return { member, log, store, scrubber };
}
