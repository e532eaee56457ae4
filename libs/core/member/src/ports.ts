import type { Logger, SessionId } from '@corral/primitives';
import type { RecordWriter } from '@corral/wire';
import type { TransactionLog } from '@corral/zab';
import type { TreeStore } from '@corral/znode';
import type { AuditTrail } from './audit/audited-operations.js';
import type { BackupSource } from './backup/backup-source.js';
import type { SessionIds } from './sessions/session-ids.js';
import type { Metrics, TrafficCounters } from './status/status.js';
import type { WriteStages } from './tracing/write-stages.js';

/** The wall clock, and one that never jumps. */
export interface Clock {
  wallClockMs(): number;
  monotonicMs(): number;
}

/** The socket of one client connection; `libs/core/net` implements it. */
export interface ClientChannel {
  readonly remoteAddress: string;
  readonly remotePort: number;
  /**
   * The subject of the client's certificate in the form of RFC 2253, verified against the trusted CAs. It is `undefined` if the client has
   * sent no certificate.
   */
  readonly certificateSubject?: string | undefined;
  /** Whether the connection has TLS. */
  readonly isSecure?: boolean;
  /** Returns the writer for replies and events to the client. Its bytes are sent in one piece at the end of the turn. */
  outgoing(): RecordWriter;
  /** Whether too many bytes are unsent to append the answer to a read. `onDrained` follows when they are sent. */
  readonly isFull: boolean;
  pauseReading(): void;
  resumeReading(): void;
  /** Closes the connection after the outgoing bytes are sent. */
  close(): void;
  /** Logs the reason and closes the connection, because the client has broken a rule. */
  abort(reason: string): void;
}

/** Receives the events of a client connection. */
export interface ClientHandler {
  /** Receives one whole frame without its length. @throws ProtocolViolationError when the connection must be closed. */
  onFrame(buffer: Buffer, start: number, end: number): void;
  /** All frames of a chunk were passed on. */
  onTurnEnd(): void;
  /** The client has half-closed the connection, and may still wait for answers. */
  onEnded(): void;
  /** The unsent bytes have been sent. */
  onDrained(): void;
  onClosed(): void;
}

/** Issues and checks session passwords. */
export interface SessionPasswords {
  issue(id: SessionId): Buffer;
  matches(id: SessionId, password: Uint8Array): boolean;
  /** Whether `issue` gives passwords that follow from the session id, as those of Apache ZooKeeper. */
  readonly areGuessable?: boolean;
}

/** Everything that a member needs from its surroundings. Tests and the simulator have their own implementations. */
export interface MemberPorts {
  readonly log: TransactionLog;
  readonly store: TreeStore;
  readonly clock: Clock;
  readonly passwords: SessionPasswords;
  readonly sessionIds: SessionIds;
  readonly logger: Logger;
  readonly metrics?: Metrics;
  /** Without this port, writes are not traced. */
  readonly stages?: WriteStages;
  /** Without this port, there is no audit log. */
  readonly audit?: AuditTrail;
  /** Without this port, the member treats the requests of backups as unknown operations. */
  readonly backups?: BackupSource;
  /** Runs a function after all input that has arrived so far. A real process uses `setImmediate`. */
  readonly defer: (run: () => void) => void;
  readonly traffic: TrafficCounters;
  /** Sends the outgoing bytes of all connections. */
  readonly flushConnections: () => void;
}
