import type { DocumentFormat } from '@corral/live-config';
import { formatOf } from './format-of.js';

/** A file of another configuration store, with its path below the directory that is imported. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

/** A document, and where it belongs. */
export interface ImportedDocument {
  /** A document without an application belongs to the defaults of the namespace. */
  readonly application?: string | undefined;
  readonly profile?: string | undefined;
  readonly name: string;
  readonly format: DocumentFormat;
  readonly content: string;
}

/** Other stores use this application name for the configuration that all applications share. */
export const SHARED = 'application';

/** Returns the name of an application, or `undefined` for the shared configuration. */
export const applicationOf = (name: string): string | undefined => (name === SHARED ? undefined : name);

/** Removes a known extension, so that `web-eu.yaml` becomes `web-eu`. Other endings belong to the name. */
export const stemOf = (file: string): string =>
  formatOf(file) === 'text' && !file.endsWith('.txt') ? file : file.slice(0, file.lastIndexOf('.'));
