import { SessionIds, StandaloneMember, type MemberOptions, type MemberPorts } from '@corral/member';
import { checkTreeExists, FileTransactionLog, LmdbTreeStore } from '@corral/storage';
import type { Logger } from '@corral/primitives';
import type { ServedMember } from './served-member.js';
import { SessionIdFile } from '../sessions/session-id-file.js';
import { HmacSessionPasswords } from '../sessions/session-passwords.js';
import type { StorageLayout } from '../files/storage-layout.js';
import { refuseToServe, scrubberOf, type TreeCare, verifyAtStart } from '../repair/tree-care.js';

/** What a member works with that is the same whether it is alone or not. */
export type SharedPorts = Omit<MemberPorts, 'log' | 'store' | 'passwords' | 'sessionIds'>;

/** Opens a member that stands alone over its files. */
export async function openLoneMember(
  options: MemberOptions,
  layout: StorageLayout,
  ports: SharedPorts,
  storageLogger: Logger,
  care: TreeCare,
): Promise<ServedMember> {
  let member: StandaloneMember | undefined = undefined as StandaloneMember | undefined;
  checkTreeExists(layout);
  const store = LmdbTreeStore.open({
    file: layout.treeFile,
    logger: storageLogger,
    // Flushes end in a later turn of the loop, when the member is there.
    onFlushed: (durationMs, records) => member?.treeFlushed(durationMs, records),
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
  const opened = new StandaloneMember(options, {
    ...ports,
    log,
    store,
    backups: { openSnapshot: () => store.openSnapshot(), readLog: (after) => log.read(after) },
    passwords: HmacSessionPasswords.open(layout.homeDirectory),
    sessionIds: new SessionIds(options.serverId, ports.clock.wallClockMs(), new SessionIdFile(layout.homeDirectory)),
  });
  member = opened;
  // The first start leaves a whole tree on disk, for operators who look into the directory.
  if (store.flushedZxid === 0) await store.flushAll();
  return {
    status: opened.status,
    isServing: true,
    get requestsReceived() {
      return opened.requestsReceived;
    },
    open: (channel) => opened.open(channel),
    tick: () => {
      opened.tick();
      scrubber.tick();
    },
    stop: async () => {
      await opened.stop();
      log.close();
      await store.close();
    },
  };
}
