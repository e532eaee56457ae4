import { type ConfigValue, type DocumentFormat, LiveConfigError } from '@corral/live-config';
import { parseNewContent } from '@corral/live-config/internal';
import { ImportError } from '../import-error.js';

/** A text that Corral reads as its source system does. */
export interface Content {
  readonly format: DocumentFormat;
  readonly content: string;
  readonly value: ConfigValue;
}

/** A file of the source system, or one document of it. */
export interface Part extends Content {
  /** A part without an application is shared by all applications. */
  readonly application?: string | undefined;
  /** The profiles that get a copy of it; `undefined` stands for all. */
  readonly profiles: readonly (string | undefined)[];
  /** The name of the document. Further parts with this name in the same place are numbered. */
  readonly name: string;
  /** The name that the source has for this part, if several applications get it from one place. */
  readonly commonName?: string | undefined;
}

/** The configuration of another system, and how that system merges it. */
export interface Source {
  /** All parts, from the lowest precedence to the highest. */
  readonly parts: readonly Part[];
  /** Profiles that make a difference although no part is for them. */
  readonly otherProfiles?: readonly string[];
  /** The parts that the system merges for an application, the weakest first. */
  served(application: string | undefined, profiles: readonly string[]): readonly Content[];
  /** Whether `{cipher}` values may stay, because the applications decrypt them themselves. */
  readonly keepsCiphers?: boolean;
  /** What to do if the values cannot be preserved. */
  readonly remedy?: string;
  /** The keys or files that are not imported. */
  readonly skipped?: readonly string[];
  /** What the user has to know, such as files that were skipped. */
  readonly notes: readonly string[];
}

/** @throws ImportError that names the file */
export function contentOf(format: DocumentFormat, content: string, file: string): Content {
  try {
    return { format, content, value: parseNewContent(format, content, file) };
  } catch (error) {
    throw error instanceof LiveConfigError ? new ImportError(error.message, { cause: error }) : error;
  }
}

/**
 * Returns the merge order for a system with Corral's precedence: the shared parts before the application's own, and within each, the
 * profiles after the rest.
 */
export const inLayers =
  (parts: readonly Part[]): Source['served'] =>
  (application, profiles) =>
    [...new Set([undefined, application])].flatMap((owner) =>
      [undefined, ...profiles].flatMap((profile) =>
        parts.filter((part) => part.application === owner && part.profiles.includes(profile)),
      ),
    );

/** The first few of a list, for a message. */
export function some(names: readonly string[], max = 5): string {
  return names.slice(0, max).join(', ') + (names.length > max ? ` and ${names.length - max} more` : '');
}

/** A note about a list of files or keys, if there are any. */
export const noteOn = (what: string, names: readonly string[]): string[] =>
  names.length === 0 ? [] : [`${what}: ${some(names)}`];
