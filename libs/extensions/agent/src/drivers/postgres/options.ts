import type { Address } from '@corral/run';

export interface PostgresOptions {
  /** Created with `initdb` or `pg_basebackup` if it is missing or empty. The agent also writes files beside it. */
  readonly dataDirectory: string;
  /** Where a new database keeps its WAL. An existing one keeps the place that it has. */
  readonly walDirectory?: string;
  /** Where the agent connects to its own server. */
  readonly local: Address;
  /** A superuser. It also replicates and runs `pg_rewind`. */
  readonly user: string;
  /** What `passwordFile` held at start. */
  readonly password: string;
  readonly passwordFile: string;
  /** More parameters for connections to other members, such as `sslmode`. */
  readonly connectionParameters: Readonly<Record<string, string>>;
  /** Default: the directory of `pg_ctl` in `PATH`, or the newest version that Debian's or Red Hat's packages have installed. */
  readonly binDirectory?: string;
  /** Who runs PostgreSQL if the agent is root. */
  readonly osUser: string;
  /** For a `postgresql.conf` outside the data directory. */
  readonly configFile?: string;
  readonly initdbArguments: readonly string[];
  /** Written to `postgresql.auto.conf`. */
  readonly settings: Readonly<Record<string, string>>;
  /** The configuration with the settings that all servers share, as `NAMESPACE/APPLICATION`. */
  readonly groupSettings?: string;
  /** What `onDiverged: keep` saves: the `database` with its diverged WAL if there is room, or only that `wal`. Default: `database`. */
  readonly divergedCopy?: 'database' | 'wal';
  /** The most WAL that one of the agent's slots may keep. */
  readonly slotBytesMax: number;
  /** How long the slot of a standby that does not connect is kept. */
  readonly slotRetentionMs: number;
}
