import { readTokenFile } from '@corral/platform/internal';
import { ConfigurationError, decodeText, describeError, systemCodeIn } from '@corral/primitives';
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { FaultFacts } from '../facts.js';

/** What a loader or a check of files has found. `file` is the configuration. Other errors are thrown again. */
export function faultsIn(error: unknown, file: string): FaultFacts[] {
  if (!(error instanceof ConfigurationError)) throw error;
  return error.problems.map(({ code = systemCodeIn(error), key, line, place = file, sentence }) => {
    const setting = [place === file ? '' : place, key].filter((part) => part !== '').join(': ');
    const where = place === file && line !== undefined ? `${file}:${line}` : file;
    return { where: setting === '' ? where : `${where} (${setting})`, cause: sentence, code, effect: 'no-start' };
  });
}

/** What a check of the files of this configuration finds. */
export function faultsOf(check: Promise<void>, file: string): Promise<FaultFacts[]> {
  return check.then(
    () => [],
    (error: unknown) => faultsIn(error, file),
  );
}

/** The result of reading a file whose faults are reported by a check; `undefined` if it has one. */
export function ifUsable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Faults of the token file of a member. */
export function tokenFileFaults(tokenFile: string | undefined, file: string): FaultFacts[] {
  try {
    if (tokenFile !== undefined) readTokenFile(tokenFile);
    return [];
  } catch (error) {
    return [
      {
        where: `${file} (security.tokenFile)`,
        cause: describeError(error),
        code: systemCodeIn(error),
        effect: 'no-start',
      },
    ];
  }
}

/** A server starts without its audit log, and creates the directory with the first event. */
export function auditDirectoryFaults(directory: string | undefined, where: string): FaultFacts[] {
  if (directory === undefined) return [];
  let nearest = resolve(directory);
  while (!existsSync(nearest)) nearest = dirname(nearest);
  try {
    // The trailing slash makes a file fail.
    accessSync(`${nearest}/`, constants.W_OK | constants.X_OK);
    return [];
  } catch (error) {
    return [
      {
        where,
        cause: `${directory} is not writable: ${describeError(error)}`,
        code: systemCodeIn(error),
        effect: 'no-audit',
      },
    ];
  }
}

/** Faults of the key sets that a token file names. A platform reads them only when it gets a token of their issuer. */
export function issuerKeyFaults(tokenFile: string): FaultFacts[] {
  const issuers = ifUsable(() => readTokenFile(tokenFile))?.issuers ?? [];
  return issuers.flatMap(({ issuer, keysFile }) => {
    const fault = keysFile === undefined ? undefined : keySetFault(keysFile);
    if (fault === undefined) return [];
    const cause = `the tokens of ${issuer} are rejected: ${fault.cause}`;
    return [{ where: `${tokenFile} (keysFile)`, cause, code: fault.code, effect: 'no-login' }];
  });
}

function keySetFault(file: string): Pick<FaultFacts, 'cause' | 'code'> | undefined {
  let text: string;
  try {
    text = decodeText(readFileSync(file), file);
  } catch (error) {
    return { cause: `failed to read ${file}: ${describeError(error)}`, code: systemCodeIn(error) };
  }
  // The parser's message would quote the file, which may be a secret.
  const keys = ifUsable(() => (JSON.parse(text) as { readonly keys?: unknown }).keys);
  return Array.isArray(keys) && keys.length > 0
    ? undefined
    : { cause: `${file} has no keys; allowed: a JSON Web Key Set` };
}
