import { type Command, Option } from '@commander-js/extra-typings';
import { replaceFile } from '@corral/storage';
import { mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError, UsageError } from '../../command.js';
import {
  type Context,
  CONTEXT_VARIABLES,
  contextNamed,
  type Contexts,
  fileOf,
  readContexts,
} from '../../contexts/choose-context.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { readTextFile } from '../../read-text-file.js';

/** `corral context set|use|list|delete` */
export const context: DefineCommand = (group) => {
  defineSet(group);
  group
    .command('use')
    .summary('choose the context for later commands')
    .argument('[name]', 'as "corral context list" shows it')
    .option('--none', 'use no context')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral context use --none'] }))
    .action(async (name, { none = false, output }) => {
      if (none === (name !== undefined)) throw new UsageError('give either the name of a context or --none');
      const stored = readContexts();
      const line = name === undefined ? 'using no context' : `using ${name} (${addressOf(contextNamed(stored, name))})`;
      if (name !== undefined) checkTakesEffect(name, contextNamed(stored, name));
      writeContexts({ ...stored, current: name });
      await show({ output }, { current: name }, () => [line]);
      if (name !== undefined) warnOfVariables();
    });
  group
    .command('list')
    .summary('list the contexts, without credentials')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral context list'] }))
    .action(async (options) => {
      const { contexts, current } = readContexts();
      const rows = Object.entries(contexts).map(([name, each]) => ({
        name,
        address: addressOf(each),
        isCurrent: name === current,
      }));
      await show(options, rows, () =>
        tableOf([
          ['context', 'address', 'current'],
          ...rows.map(({ address, isCurrent, name }) => [name, address, isCurrent ? '*' : '']),
        ]),
      );
      if (current !== undefined) warnOfVariables();
    });
  group
    .command('delete')
    .summary('forget a context and its credentials')
    .argument('<name>', 'as "corral context list" shows it')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral context delete staging'] }))
    .action(async (name, options) => {
      const stored = readContexts();
      contextNamed(stored, name);
      const { [name]: _deleted, ...contexts } = stored.contexts;
      writeContexts({ contexts, current: stored.current === name ? undefined : stored.current });
      await show(options, { name }, () => [`deleted the context ${name}`]);
    });
};

function defineSet(group: Command): void {
  group
    .command('set')
    .summary('save an address and its credentials')
    .description(
      'Create or replace a context. Files of tokens and certificates are saved as paths, so that they can be rotated.',
    )
    .argument('<name>', 'such as staging')
    .option('--url <urls>', 'the platforms')
    .option('--token-file <file>', 'their token')
    .option('--ca-file <file>', 'CA certificate of the servers')
    .option('--cert-file <file>', 'client certificate and its key')
    .option('-s, --server <hosts>', 'the ensemble, for the commands that need it')
    .option('--auth-file <file>', 'credentials for the ensemble')
    .addOption(new Option('--from-env', 'save the CORRAL_ variables of this shell').conflicts(['url', 'server']))
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral context set staging --url http://127.0.0.1:8181'] }))
    .action(async (name, { authFile, caFile, certFile, fromEnv, output, server, tokenFile, url }) => {
      if (!/^[A-Za-z0-9][\w.-]{0,63}$/u.test(name))
        throw new UsageError('the name of a context must have only letters, digits, ".", "_" and "-"');
      const flags: NodeJS.ProcessEnv = {
        CORRAL_URL: url,
        CORRAL_SERVER: server,
        CORRAL_TOKEN: tokenFile && '',
        CORRAL_TOKEN_FILE: tokenFile,
        CORRAL_AUTH: authFile && readTextFile(authFile),
        CORRAL_CA_FILE: caFile,
        CORRAL_CERT_FILE: certFile,
      };
      const saved = contextOf((variable) => flags[variable] ?? (fromEnv && process.env[variable]));
      const stored = readContexts();
      writeContexts({ ...stored, contexts: { ...stored.contexts, [name]: saved } });
      await show({ output }, { name, address: addressOf(saved) }, () => [
        `saved the context ${name} (${addressOf(saved)})`,
      ]);
    });
}

/** Paths become absolute, because a context is used from any directory. @throws UsageError */
function contextOf(valueOf: (variable: string) => string | undefined): Context {
  const made: Record<string, string> = {};
  for (const variable of CONTEXT_VARIABLES) {
    const value = valueOf(variable);
    if (value) made[variable] = variable.endsWith('_FILE') ? resolve(value) : value;
  }
  if (addressOf(made) === '') throw new UsageError('a context needs an address; give --url, --server or --from-env');
  if (made['CORRAL_URL']?.split(',').some((url) => !/^\s*https?:\/\/[^@]+$/iu.test(url) || !URL.canParse(url)))
    throw new UsageError('--url must be a URL without a password, such as https://corral.example.net');
  if ((made['CORRAL_TOKEN'] ?? made['CORRAL_TOKEN_FILE']) !== undefined && made['CORRAL_URL'] === undefined)
    throw new UsageError('a token is for platforms, so the context also needs their URL');
  return made;
}

const addressOf = ({ CORRAL_SERVER, CORRAL_URL }: Context): string => CORRAL_URL ?? CORRAL_SERVER ?? '';

/** Later commands would go to another environment than the one that was just chosen. @throws UsageError */
function checkTakesEffect(name: string, chosen: Context): void {
  const expected: Record<string, string | undefined> = { ...chosen, CORRAL_CONTEXT: name };
  const others = ['CORRAL_CONTEXT', 'CORRAL_URL', 'CORRAL_SERVER'].filter(
    (each) => process.env[each] && process.env[each] !== expected[each],
  );
  if (others.length > 0)
    throw new UsageError(`variables would lead later commands elsewhere; first run: unset ${others.join(' ')}`);
}

function warnOfVariables(): void {
  const names = ['CORRAL_CONTEXT', ...CONTEXT_VARIABLES].filter((name) => process.env[name]);
  if (names.length > 0)
    console.error(`corral: variables take precedence over the current context; run: unset ${names.join(' ')}`);
}

// Contexts are written here, and not where every command reads them, so that only this command waits for the storage package to load.

/** Replaces the file at once, with one that only its owner can read. */
function writeContexts(contexts: Contexts): void {
  const file = fileOf();
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    replaceFile(file, Buffer.from(`${JSON.stringify(contexts, undefined, 2)}\n`), 0o600);
  } catch (error) {
    throw new CommandFailedError(`failed to write ${file}: ${(error as Error).message}`);
  }
}
