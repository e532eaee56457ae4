/** Stores the user's contexts. A context is a named set of the variables with which commands connect. */
import { decodeText, errorCodeOf } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { CommandFailedError, UsageError } from '../command.js';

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
