import { EnsembleMember, type EnsembleOptions, type EnsemblePorts, SessionIds } from '@corral/member';
import type { ElectionNetwork, QuorumNetwork } from '@corral/net';
import type { Logger } from '@corral/primitives';
import { type Quarantine, TreeChecksums, TreeFileDamagedError } from '@corral/storage';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import type { DamageGuard } from '../repair/damage-guard.js';
import { FileReplicaStorage } from '../files/file-replica-storage.js';
import type { SharedPorts } from './lone-member.js';
import type { OpenedMember } from '../repair/self-healing-member.js';
import type { TreeCare } from '../repair/tree-care.js';
import { SessionIdFile } from '../sessions/session-id-file.js';
import { SessionKeyFile } from '../sessions/session-key-file.js';
import { DerivedSessionPasswords } from '../sessions/session-passwords.js';
import type { StorageLayout } from '../files/storage-layout.js';

interface ServerParts {
  readonly care: TreeCare;
  readonly config: CoordinatorConfig;
  readonly layout: StorageLayout;
  readonly ports: SharedPorts;
  readonly storageLogger: Logger;
}

interface MemberParts {
  readonly options: EnsembleOptions;
  readonly quarantine: Quarantine;
  readonly election: ElectionNetwork;
  readonly quorum: QuorumNetwork;
  readonly configured: NonNullable<EnsemblePorts['configured']>;
  readonly guard: DamageGuard;
  readonly damaged: (error: TreeFileDamagedError) => void;
}

/** Opens the files of a member of an ensemble, and builds the member on them. If that fails, they are closed again. */
export async function openMemberFiles(server: ServerParts, parts: MemberParts): Promise<OpenedMember> {
  const { layout, storageLogger: logger } = server;
  const { damaged, guard, options, quarantine } = parts;
  let member: EnsembleMember | undefined = undefined as EnsembleMember | undefined;
  const storage = await FileReplicaStorage.open({
    layout,
    logger,
    onFlushed: (durationMs, records) => guard.run(() => member?.treeFlushed(durationMs, records)),
    onReaderAge: server.care.metrics.readerObserved,
    onFailed: (error) => member?.fail(error),
    onDamaged: damaged,
    onFirstEpoch: () => quarantine.end(),
  });
  if (options.replica.lostData !== undefined)
    logger('warn', 'this member has given up its data; it serves once it has synchronized with a leader');
  try {
    member = new EnsembleMember(options, portsOf(server, parts, storage));
    if (storage.store.flushedZxid === 0) await storage.store.flushAll();
    return { member, storage };
  } catch (error) {
    await storage.abandon();
    throw error;
  }
}

function portsOf(
  { config, layout, ports }: ServerParts,
  { configured, damaged, election, guard, options, quorum }: MemberParts,
  storage: FileReplicaStorage,
): EnsemblePorts {
  const treeChecks = {
    intervalMs: config.treeCheckIntervalMs,
    open: () => new TreeChecksums(storage.store.openSnapshot()),
    contradicted: (problem: string) => damaged(new TreeFileDamagedError(layout.treeFile, problem)),
  };
  return {
    ...ports,
    defer: (run) => ports.defer(() => guard.run(run)),
    storage,
    treeChecks: treeChecks.intervalMs === 0 ? undefined : treeChecks,
    backups: { openSnapshot: () => storage.store.openSnapshot(), readLog: (after) => storage.log.read(after) },
    passwords: new DerivedSessionPasswords(),
    sessionKeyStore: new SessionKeyFile(layout.homeDirectory),
    sessionIds: new SessionIds(options.serverId, ports.clock.wallClockMs(), new SessionIdFile(layout.homeDirectory)),
    configured,
    network: {
      notify: (to, notification) => election.send(to, notification),
      connect: (leader, handler, done) => quorum.connect(leader, guard.peer(handler), done),
    },
  };
}
