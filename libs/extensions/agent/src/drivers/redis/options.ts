import type { Address } from '@corral/run';

export interface RedisOptions {
  /** Where the agent connects to its own server. */
  readonly local: Address;
  /** Where the agent records the timeline of the data. */
  readonly stateFile: string;
  /** If set, the agent starts the server with this file whenever it is not running. */
  readonly configFile?: string;
  /** Runs the server if the agent is root. Default: the owner of the server's `dir`. */
  readonly osUser?: string;
  readonly server: string;
  readonly cli: string;
  /** Such as `--tls` and `--user`. */
  readonly cliArguments: readonly string[];
  /** `first` is what the file held when the agent started. */
  readonly password?: { readonly path: string; readonly first: string };
}
