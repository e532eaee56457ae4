/**
 * Decides which context a command uses. A context counts only if it also supplies the address, so its credentials never reach a server
 * that a flag, an argument or a variable has named.
 */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { UsageError } from '../command.js';
import { type ChosenContext, variablesOf } from '../ensemble/connection-options.js';
import type { PlatformOptions } from '../platform/platform-options.js';
import { CONTEXT_VARIABLES, contextNamed, readContexts } from './context-file.js';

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
const DEFERRED = new Set(['corral run', 'corral shell', 'config diff', 'config promote-keys', 'mesh bootstrap']);

const pathOf = (command: CommandUnknownOpts): string => `${command.parent?.name()} ${command.name()}`;
const takes = (command: CommandUnknownOpts, flag: string): boolean => command.options.some(({ long }) => long === flag);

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
  const argument = ADDRESS_ARGUMENTS.has(pathOf(command)) ? command.args[0] : undefined;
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
