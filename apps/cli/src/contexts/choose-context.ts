/**
 * Decides which context a command uses. A context counts only if it also supplies the address, so its credentials never reach a server
 * that a flag, an argument or a variable has named.
 */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { decodeText, errorCodeOf } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { CommandFailedError, UsageError } from '../command.js';
import { type ChosenContext, variablesOf } from '../ensemble/connection-options.js';
import type { PlatformOptions } from '../platform/platform-options.js';

/** These commands only read, so they do not print their target. Any other command does, including one that is added later. */
const READS = new Set([
  'approvals',
  'diff',
  'documents',
  'du',
  'explain',
  'get',
  'history',
  'keys',
  'list',
  'ls',
  'search',
  'stat',
  'subscribers',
  'timeline',
  'tree',
]);
/** The arguments of these commands name servers, or a file that does. */
const ADDRESS_ARGUMENTS = new Set(['corral status', 'corral doctor']);
/** These commands choose later, once they know all their addresses. A bootstrap file is for another program, and takes no context. */
const DEFERRED = new Set([
  'corral run',
  'corral shell',
  'config copy',
  'config diff',
  'config promote-keys',
  'mesh bootstrap',
]);

const pathOf = (command: CommandUnknownOpts): string => `${command.parent?.name()} ${command.name()}`;
const takes = (command: CommandUnknownOpts, flag: string): boolean => command.options.some(({ long }) => long === flag);

/** Returns the argument with which a command names its servers, if it has one. */
export const addressArgumentOf = (command: CommandUnknownOpts): string | undefined =>
  ADDRESS_ARGUMENTS.has(pathOf(command)) ? command.args[0] : undefined;

/** A flag wins over a variable, and a variable over the current context. @throws UsageError */
export function chooseContext({ context: named, server, url }: PlatformOptions): ChosenContext | undefined {
  const { env } = process;
  const hasAddressFlag = (server ?? url) !== undefined;
  if (named !== undefined) {
    if (hasAddressFlag) throw new UsageError('use either a context or an address, not both');
    // The variables of the shell belong to another environment, so none of them goes to this one.
    const cleared = Object.fromEntries(CONTEXT_VARIABLES.map((variable) => [variable, undefined]));
    return { name: named, variables: { ...cleared, ...contextNamed(readContexts(), named) } };
  }
  if (hasAddressFlag || env['CORRAL_URL'] || env['CORRAL_SERVER']) return undefined;
  const stored = readContexts();
  const name = env['CORRAL_CONTEXT'] || stored.current;
  if (name === undefined) return undefined;
  const isGiven = (variable: string): boolean =>
    Boolean(env[variable] || (variable === 'CORRAL_TOKEN' && env['CORRAL_TOKEN_FILE']));
  const entries = Object.entries(contextNamed(stored, name)).filter(([variable]) => !isGiven(variable));
  return { name, variables: Object.fromEntries(entries) };
}

/** Runs before the action of every command. */
export function passContext(command: CommandUnknownOpts): void {
  if (takes(command, '--context') && !DEFERRED.has(pathOf(command))) applyContext(command);
}

/** Gives a command its context, and prints its target. @throws UsageError */
export function applyContext(command: CommandUnknownOpts): void {
  const options = command.opts() as PlatformOptions & { readonly meshPlatform?: unknown };
  const argument = addressArgumentOf(command);
  const chosenContext = chooseContext({ ...options, server: options.server ?? argument });
  const takesUrl = takes(command, '--url');
  if (chosenContext !== undefined) {
    const { name, variables } = chosenContext;
    if (options.meshPlatform !== undefined)
      throw new UsageError(
        `the credentials of the context ${name} are not sent to --mesh-platform; give --url and --token-file`,
      );
    if (!takesUrl && variables['CORRAL_SERVER'] === undefined)
      throw new UsageError(
        `this command connects to the ensemble, and the context ${name} has only a URL; give --server`,
      );
    command.setOptionValue('chosenContext', chosenContext);
  }
  if (argument === undefined && !READS.has(command.name())) printTarget({ ...options, chosenContext }, takesUrl);
}

/** Prints where a command goes. Nothing is printed for a user without contexts, whose scripts may read standard error. */
export function printTarget(options: PlatformOptions, takesUrl = true): void {
  const { chosenContext, commandHost, server, url } = options;
  if (chosenContext === undefined && !hasContexts()) return;
  const { CORRAL_SERVER, CORRAL_URL } = variablesOf(options);
  const address = url ?? server ?? ((takesUrl && CORRAL_URL) || CORRAL_SERVER || 'this machine');
  const line = `corral: target: ${chosenContext === undefined ? `${address} (no context)` : `${chosenContext.name} (${address})`}`;
  if (commandHost === undefined) console.error(line);
  else commandHost.writeError(`${line}\n`);
}

function hasContexts(): boolean {
  try {
    return Object.keys(readContexts().contexts).length > 0;
  } catch {
    // A damaged file must not stop a command that has its own address.
    return true;
  }
}

// Stores the user's contexts. A context is a named set of the variables with which commands connect.

export const CONTEXT_VARIABLES = [
  'CORRAL_URL',
  'CORRAL_SERVER',
  'CORRAL_TOKEN',
  'CORRAL_TOKEN_FILE',
  'CORRAL_AUTH',
  'CORRAL_CA_FILE',
  'CORRAL_CERT_FILE',
  'CORRAL_CONFIG_KEYS',
] as const;

export type Context = Readonly<Partial<Record<(typeof CONTEXT_VARIABLES)[number], string>>>;

export interface Contexts {
  readonly current?: string | undefined;
  readonly contexts: Readonly<Record<string, Context>>;
}

export const fileOf = (): string =>
  join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'corral/contexts.json');

/** @throws CommandFailedError if the file is damaged, because a command must not guess its target */
export function readContexts(): Contexts {
  let text: string;
  try {
    text = decodeText(readFileSync(fileOf()), fileOf());
  } catch (error) {
    // The user of a container may have no home, or one that it cannot enter.
    if (['ENOENT', 'ENOTDIR', 'EACCES', 'ERR_SYSTEM_ERROR'].includes(errorCodeOf(error) ?? '')) return { contexts: {} };
    throw new CommandFailedError(`failed to read ${fileOf()}: ${(error as Error).message}`);
  }
  try {
    const stored = JSON.parse(text.trim()) as Contexts;
    const values = Object.values(stored.contexts).flatMap((context) => Object.values(context));
    if (values.every((value) => typeof value === 'string')) return stored;
  } catch {
    // The message of the parser is left out, because it may quote a token.
  }
  throw new CommandFailedError(`${fileOf()} is not a valid file of contexts; correct it, or delete it`);
}

/** @throws UsageError */
export function contextNamed({ contexts }: Contexts, name: string): Context {
  if (Object.hasOwn(contexts, name)) return contexts[name]!;
  const known = Object.keys(contexts).join(', ');
  throw new UsageError(
    `there is no context "${name}"; ${known === '' ? 'create it with "corral context set"' : `choose from ${known}`}`,
  );
}
