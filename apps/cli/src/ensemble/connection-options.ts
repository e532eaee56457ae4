/** How commands reach and authenticate to the ensemble. Credentials come from a file, because every user of the machine can see a command line. */
import { type Command, Option, type OptionValues } from '@commander-js/extra-typings';
import type { CommandHost } from '../host/command-host.js';

/** The heading of these options in the help; it comes last. */
export const CONNECTION_HEADING = 'Connection:';

export const DEFAULT_SERVER = '127.0.0.1:2181';

/** The context that a command uses. Its variables replace those of the process. */
export interface ChosenContext {
  readonly name: string;
  readonly variables: NodeJS.ProcessEnv;
}

/** What the connection options of a command line say. A type, because commander's options have an index signature. */
export type ConnectionOptions = {
  readonly server?: string | undefined;
  readonly context?: string | undefined;
  /** This is no flag, but the result of `chooseContext`. Read it with `variablesOf`. */
  readonly chosenContext?: ChosenContext | undefined;
  readonly authFile?: string | undefined;
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly readOnly?: true | undefined;
  /** How long a command that waits anyway tries to connect, if that is longer than others do. */
  readonly connectTimeoutMs?: number | undefined;
  /** Not a flag: `runOn` passes it to every command that connects. Read it with `hostOf`. */
  readonly commandHost?: CommandHost | undefined;
};

/** Returns the variables with which a command connects. A context stays out of `process.env`, so that child processes do not inherit it. */
export const variablesOf = ({ chosenContext }: ConnectionOptions): NodeJS.ProcessEnv => ({
  ...process.env,
  ...chosenContext?.variables,
});

const OPTIONS = [
  ['--context <name>', 'a saved address with its credentials [CORRAL_CONTEXT]'],
  [
    '-s, --server <hosts>',
    `ensemble as HOST:PORT,HOST:PORT, or with a /chroot; default ${DEFAULT_SERVER} [CORRAL_SERVER]`,
  ],
  ['--auth-file <file>', 'credentials, in lines such as digest:user:password; or the text itself in [CORRAL_AUTH]'],
  ['--ca-file <file>', 'CA certificate of the servers; enables TLS [CORRAL_CA_FILE]'],
  ['--cert-file <file>', 'client certificate and its key [CORRAL_CERT_FILE]'],
  ['--read-only', 'accept a member without a quorum; its data may be stale'],
] as const;

/** Adds the options of a command that needs an ensemble. */
export function connected<Args extends unknown[], Own extends OptionValues, Global extends OptionValues>(
  command: Command<Args, Own, Global>,
): Command<Args, Own & ConnectionOptions, Global> {
  for (const [flags, description] of OPTIONS) {
    command.addOption(new Option(flags, description).helpGroup(CONNECTION_HEADING));
  }
  return command;
}
