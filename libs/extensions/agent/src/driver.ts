import type { Lifecycle, Upstream } from '@corral/failover';
import type { Logger } from '@corral/primitives';
import { readdirSync, statfsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Finding } from './findings.js';
import type { GroupSettingsTarget } from './group-settings.js';
import type { Tool } from './tools/run-tool.js';

/** Runs one kind of database for a failover agent. */
export interface Driver extends Omit<Lifecycle, 'renewLease' | 'letGo' | 'readCrashNote'> {
  /**
   * What the database guarantees. The agent refuses a driver whose members do not match this list. Without the list, the agent uses
   * whatever members the driver has.
   */
  readonly capabilities?: readonly Capability[];
  /**
   * Prints a line for each connected standby that counts for a commit, which changes whenever that standby replies. With it, the watchdog
   * keeps a primary running for as long as its agent would have.
   */
  readonly replyProbe?: Tool;
  /** Receives the settings that all servers of the group share. */
  readonly groupSettings?: GroupSettingsTarget | undefined;
  /** Stops the database from acknowledging writes. The watchdog runs it when the agent is killed or frozen. */
  readonly emergencyStop: Tool;
  /** Whether the database counts the acknowledgements of every standby, even of one that is never promoted. */
  readonly countsEveryStandby?: boolean;
  /** Runs before the agent joins its group. @throws AgentSetupError for a wrong path, a missing tool or an unsafe setting */
  check(): Promise<void>;
  /** Examines the database for `corral failover check`, and changes nothing. `check` refuses to start if any finding is an `error`. */
  examine?(): Promise<readonly Finding[]>;
  /** Returns the names of the copies of diverged data that the driver has kept. */
  divergedCopies?(): readonly string[];
  /**
   * Stops all work on the database and forgets what is known about it, without changing it. `close` must then leave the database running.
   * This step requires `adopt`.
   */
  letGo?(): Promise<void>;
  /**
   * The file through which an agent disarms the watchdog that its predecessor has left beside a running primary. Without this file, a
   * restart of the agent stops a primary.
   */
  readonly watchdogFile?: string;
  /** Runs after the agent has left its group, with the database demoted or let go. */
  close?(): Promise<void>;
}

/** What a driver does with data that the new primary does not have: `keep` a copy and rejoin, `discard` it and rejoin, or `wait` for an operator. */
export type DivergedPolicy = 'keep' | 'discard' | 'wait';

/** The context that every driver receives. */
export interface DriverContext {
  readonly group: string;
  readonly id: string;
  readonly synchronousCount: number;
  readonly onDiverged: DivergedPolicy;
  readonly logger: Logger;
}

/** @throws unless the driver may overwrite data that the active lacks */
export function checkMayOverwrite({ id, isKnown }: Upstream, onDiverged: DivergedPolicy): void {
  const problem = `it has data that ${id} lacks`;
  if (!isKnown)
    throw new Error(`${problem}, and has never been a member of this group; save what you need, then empty it`);
  if (onDiverged === 'wait') throw new Error(`${problem}; save what you need, then set onDiverged to keep or discard`);
}

/** The copies of diverged data beside a file or a directory. */
export const divergedCopiesOf = (path: string): string[] =>
  readdirSync(dirname(path)).filter((name) => name.startsWith(`${basename(path)}.diverged-`));

/** Throws unless a copy would leave as much free space as it takes, because a full disk would take the database down. */
export function checkRoom(directory: string, sizeBytes: number): void {
  const { bavail, bsize } = statfsSync(directory);
  if (bavail * bsize >= 2 * sizeBytes) return;
  const needed = `${Math.ceil((2 * sizeBytes) / 2 ** 20)} MiB`;
  throw new Error(
    `a copy of its diverged data requires ${needed} free in ${directory}; delete old copies, or set onDiverged to discard`,
  );
}

/** A guarantee of a database and its driver. `driverContract` tests each one. */
export type Capability = 'replication' | 'confirmation' | 'quorumCommit' | 'adoption' | 'repair' | 'restart';
