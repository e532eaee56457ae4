import { hkdfSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { decodeText, describeSystemError } from '@corral/primitives';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { StartFailedError } from '../start-failure.js';

const CHARACTERS_MIN = 32;
const KEY_BYTES = 32;

/** The secret that the members of an ensemble share. Each use derives its own key, so that one never reveals another. */
export class EnsembleSecret {
  /** False while the secret is introduced: members without it still take part. */
  readonly isRequired: boolean;
  readonly #text: string;

  constructor(text: string, isRequired: boolean) {
    this.#text = text;
    this.isRequired = isRequired;
  }

  /** A key of 32 bytes that is the same on all members. `purpose` names its use, such as `session passwords`. */
  keyFor(purpose: string): Buffer {
    return Buffer.from(hkdfSync('sha256', this.#text, '', `corral ${purpose}`, KEY_BYTES));
  }
}

/** Reads `ensemble.secretFile`; undefined without that setting. @throws StartFailedError if the file cannot serve as a secret. */
export function readEnsembleSecret(
  config: Pick<CoordinatorConfig, 'ensembleSecretFile' | 'ensembleSecretRequired'>,
): EnsembleSecret | undefined {
  const { ensembleSecretFile: file, ensembleSecretRequired } = config;
  if (file === undefined) return undefined;
  const text = readSecret(file);
  if (text.length < CHARACTERS_MIN) {
    throw new StartFailedError(
      `ensemble secret ${file} has ${String(text.length)} characters; allowed: ${String(CHARACTERS_MIN)} or more, such as from "openssl rand -hex 32"`,
    );
  }
  return new EnsembleSecret(text, ensembleSecretRequired);
}

function readSecret(file: string): string {
  try {
    return decodeText(readFileSync(file), file).trim();
  } catch (error) {
    const reason = describeSystemError(error, file) ?? String(error);
    throw new StartFailedError(`failed to read the ensemble secret: ${reason}`, { cause: error });
  }
}
