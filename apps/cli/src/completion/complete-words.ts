import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '../command-line/command-table.js';
import { load, programOf } from '../command-line/program.js';
import type { ConnectionOptions } from '../ensemble/connection-options.js';

/** One possible completion of the last word. */
export interface Suggestion {
  readonly value: string;
  readonly description?: string;
}

/** What may stand in the place of the last word. */
export type Completion =
  | { readonly kind: 'candidates'; readonly candidates: readonly Suggestion[]; readonly isPart?: boolean }
  | { readonly kind: 'files' };

/** Looks up names in an ensemble, for completion. */
export interface EnsembleNames {
  /** Paths of znodes that begin with the text. */
  pathsFrom(text: string, connection: ConnectionOptions): Promise<string[]>;
  /** The names below a path. */
  namesBelow(path: string, connection: ConnectionOptions): Promise<string[]>;
}

/** For each command and argument, this is the znode whose children are the possible values. */
const ROOTS: Readonly<Record<string, string>> = {
  'elect name': '/elections',
  'failover group': '/failover',
  'lock name': '/locks',
  'queue queue': '/queues',
  'semaphore name': '/semaphores',
  'service service': '/services',
  'shard group': '/sharding',
};

const SCOPES_ROOT = '/corral/config/';

const TAKES_FILE = /^(?:file|dir|out|backup|target)$/;

/** Completes the last word of a command line, which may be empty. `words` does not include `corral`. */
export async function completeWords(
  line: CommandLine,
  words: readonly string[],
  names: EnsembleNames,
): Promise<Completion> {
  const current = words.at(-1) ?? '';
  const { command, connection, group, open, operands } = await walk(line, words.slice(0, -1));
  if (open !== undefined) return valuesOf(open, current);
  const offer = (candidates: readonly Suggestion[]): Completion => ({
    kind: 'candidates',
    candidates: candidates.filter(({ value }) => value.startsWith(current)),
  });
  if (current.startsWith('-')) {
    const options = command.createHelp().visibleOptions(command);
    return offer(options.map(({ description, long, short }) => ({ value: long ?? short ?? '', description })));
  }
  if (command.commands.length > 0) {
    const commands = operands.length > 0 ? [] : command.createHelp().visibleCommands(command);
    return offer(commands.map((next) => ({ value: next.name(), description: next.summary() })));
  }
  const argument =
    command.registeredArguments[operands.length] ?? command.registeredArguments.findLast(({ variadic }) => variadic);
  if (argument === undefined) return offer([]);
  const name = argument.name();
  if (TAKES_FILE.test(name)) return { kind: 'files' };
  if (name === 'path' && group !== 'config') {
    const paths = await names.pathsFrom(current, connection);
    return { kind: 'candidates', candidates: paths.map((value) => ({ value })), isPart: true };
  }
  if (group === 'config' && (name === 'scope' || name === 'namespace')) {
    const paths = await names.pathsFrom(`${SCOPES_ROOT}${current}`, connection);
    const scopes = paths.map((path) => path.slice(SCOPES_ROOT.length)).filter((scope) => !/(?:^|\/)_/.test(scope));
    return { kind: 'candidates', candidates: scopes.map((value) => ({ value })), isPart: name === 'scope' };
  }
  const isInstance = group === 'service' && name.startsWith('instance');
  const root = isInstance ? `/services/${operands[0] ?? ''}` : ROOTS[`${group} ${name}`];
  return offer(root === undefined ? [] : (await names.namesBelow(root, connection)).map((value) => ({ value })));
}

interface ParsedLine {
  readonly command: CommandUnknownOpts;
  /** The first command of the line, such as `shard`. */
  readonly group: string;
  /** The arguments so far. */
  readonly operands: readonly string[];
  /** The option whose value comes next. */
  readonly open: Option | undefined;
  readonly connection: ConnectionOptions;
}

async function walk(line: CommandLine, words: readonly string[]): Promise<ParsedLine> {
  const program = programOf(line);
  let command = program;
  const operands: string[] = [];
  let open: Option | undefined;
  const connection: Record<string, string> = {};
  for (const word of words) {
    if (open !== undefined) {
      connection[open.attributeName()] = word;
      open = undefined;
    } else if (word.startsWith('-')) {
      const option = command.options.find(({ long, short }) => word === long || word === short);
      open = option?.isBoolean() === false ? option : undefined;
    } else {
      const next = command.commands.find((each) => each.name() === word);
      if (next === undefined) operands.push(word);
      else if (command === program) await load(line, next);
      command = next ?? command;
    }
  }
  const { authFile, caFile, certFile, server } = connection;
  const group = command.parent?.parent == null ? command.name() : command.parent.name();
  return { command, group, operands, open, connection: { authFile, caFile, certFile, server } };
}

function valuesOf({ argChoices = [], flags }: Option, current: string): Completion {
  if (/<(?:file|dir)>/.test(flags)) return { kind: 'files' };
  const fitting = argChoices.filter((choice) => choice.startsWith(current));
  return { kind: 'candidates', candidates: fitting.map((value) => ({ value })) };
}
