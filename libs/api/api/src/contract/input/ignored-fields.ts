/**
 * A platform ignores the fields of a process's report that it does not know, so that a later process can add a fact without losing the
 * rest of its report. The answer names them, so that the author of a client finds a misspelt one. Every other input stays strict, because
 * a command must not run without an option that its author has meant.
 */

/** Says which part of an operation's input is a process's report: the whole body, or only its field `drain`. */
export type ReportPlace = 'body' | 'drain';

/** The header in which the answer of a single route names the ignored fields. */
export const IGNORED_FIELDS_HEADER = 'X-Corral-Ignored-Fields';

/** The sender chooses the names, so these bounds keep a header and the memory of a link small. */
const NAMES_MAX = 20;
const NAME_LENGTH_MAX = 64;

/** Collects the unknown fields of one report. */
export class IgnoredFields {
  /** The paths of the first ignored fields. They can be put into a header and a log as they are. */
  readonly names: string[] = [];

  constructor(private readonly place: ReportPlace) {}

  /** Takes the path of an unknown field, and returns whether that field is ignored. */
  ignores(path: string): boolean {
    if (this.place !== 'body' && !path.startsWith(`${this.place}.`)) return false;
    if (this.names.length < NAMES_MAX) this.names.push(path.slice(0, NAME_LENGTH_MAX).replace(/[^\w.[\]-]/g, '?'));
    return true;
  }
}
