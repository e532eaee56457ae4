import type { Spellings } from './formats/spellings.js';
import type { DocumentKey } from './names.js';
import type { ConfigTree, ConfigValue } from './tree.js';

/** How a document is written. `text` is kept as it is and adds nothing to the merged tree. */
export type DocumentFormat = 'json' | 'yaml' | 'properties' | 'text';

/** The formats, in the order in which they are shown. */
export const DOCUMENT_FORMATS: readonly DocumentFormat[] = ['json', 'yaml', 'properties', 'text'];

/** The formats in which a document can be published. `env` and `toml` are stored as JSON, which subscribers of every version can read. */
export type SourceFormat = DocumentFormat | 'env' | 'toml';

export const SOURCE_FORMATS: readonly SourceFormat[] = [...DOCUMENT_FORMATS, 'env', 'toml'];

/** One document of one scope and profile, as it was released. */
export interface StoredDocument extends DocumentKey {
  readonly format: DocumentFormat;
  /** The content as it was published. Encrypted values are tokens such as `{aes-gcm:key-id}…`, unless the caller asked to decrypt them. */
  readonly content: string;
  /** SHA-256 of the content as it is stored, in hex. */
  readonly hash: string;
  /** Bytes of the content as it is stored. */
  readonly sizeBytes: number;
  /** Whether the whole document is one encrypted token. */
  readonly encrypted: boolean;
}

/** A document as a combination of profiles sees it, with all levels that have it merged. */
export interface ConfigDocument {
  readonly name: string;
  /** The format of the level with the highest precedence. */
  readonly format: DocumentFormat;
  /** The text of the level with the highest precedence. */
  readonly content: string;
  /** The value with all levels merged. For the format `text`, it is the text. */
  readonly value: ConfigValue;
  /** @internal The scalars such as `OFF` that the weaker levels have written without quotes, which `content` does not show. */
  readonly inheritedSpellings?: Spellings | undefined;
}

/** One change of a release: a document written, or one deleted. */
export type DocumentChange = DocumentWrite | DocumentDelete;

/** A change that writes a whole document. */
export interface DocumentWrite extends DocumentKey {
  readonly format: SourceFormat;
  /**
   * The content of the document. A string value that begins with `{encrypt}` is encrypted at rest, as in `password: '{encrypt}hunter2'`. A
   * token that is already encrypted for the same place stays as it is, so a document can be read, changed elsewhere and published again.
   * A value that replaces or overrides an encrypted one is encrypted too, unless it begins with `{unencrypted}`, and the value
   * `{encrypted}` keeps the secret that its key has.
   */
  readonly content: string;
  /** Encrypts the whole document. By default, a document that is encrypted whole stays so. */
  readonly encrypted?: boolean | undefined;
  readonly delete?: false | undefined;
}

/** A change that deletes a document. */
export interface DocumentDelete extends DocumentKey {
  readonly delete: true;
}

/** The configuration that a combination of profiles sees. All of it comes from one release. */
export interface EffectiveConfig {
  /** The application's release; 0 before the first. */
  readonly release: number;
  /** The release of the namespace's defaults; 0 before the first. */
  readonly defaultsRelease: number;
  readonly documents: ReadonlyMap<string, ConfigDocument>;
  /** All documents merged into one tree. */
  readonly values: ConfigTree;
}
