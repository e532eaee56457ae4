import type { ConfigTree } from '../tree.js';

/** The text of a document after an edit, and the values that it parses to. */
export interface EditedText {
  readonly content: string;
  readonly tree: ConfigTree;
}
