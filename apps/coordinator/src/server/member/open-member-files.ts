import {
  EnsembleMember,
  type EnsembleOptions,
  type EnsemblePorts,
  SessionIds,
  type SessionKey,
  type SessionKeyStore,
} from '@corral/member';
import type { ElectionNetwork, QuorumNetwork } from '@corral/net';
import { errorCodeOf, type Logger } from '@corral/primitives';
import { type Quarantine, replaceFile, TreeChecksums, TreeFileDamagedError } from '@corral/storage';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { FileReplicaStorage } from '../files/file-replica-storage.js';
import type { StorageLayout } from '../files/storage-layout.js';
import type { DamageGuard } from '../repair/damage-guard.js';
import type { OpenedMember } from '../repair/self-healing-member.js';
import type { TreeCare } from '../repair/tree-care.js';
import { DerivedSessionPasswords, SessionIdFile } from '../sessions/session-passwords.js';
import type { SharedPorts } from './lone-member.js';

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

const FILE = 'session-key';
const KEY_BYTES = 32;

/** Keeps the key of an ensemble's session passwords in the data directory, readable for its owner only. */
class SessionKeyFile implements SessionKeyStore {
  readonly #path: string;

  constructor(directory: string) {
    this.#path = join(directory, FILE);
  }

  /** A damaged file counts as missing: the leader tells the key again. */
  read(): SessionKey | undefined {
    try {
      const bytes = readFileSync(this.#path);
      return bytes.length === KEY_BYTES + 1 ? { phase: bytes.readUInt8(), key: bytes.subarray(1) } : undefined;
    } catch (error) {
      if (errorCodeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
  }

  write({ key, phase }: SessionKey): void {
    replaceFile(this.#path, Buffer.concat([Buffer.of(phase), key]), 0o600);
  }

  generate(): Uint8Array {
    return randomBytes(KEY_BYTES);
  }
}
