/** The places in which today's build departs from the manual of the last release. To add a break, add its row to the changelog, and an entry here. */

export interface Exception {
  /** A part of the first cell of the break's row in the changelog's table "Before you upgrade". */
  readonly row: string;
  /** The names that have left the reference, as `reference.spec.ts` prints them. */
  readonly names?: readonly string[];
  /** The upgrade step, applied to the text of a page before its examples run. It replaces every occurrence of `from`, which must occur. */
  readonly edits?: readonly { readonly page: string; readonly from: string; readonly to: string }[];
}

export const EXCEPTIONS: readonly Exception[] = [
  {
    row: 'Programs of 0.6.0 are no longer supported',
    names: ['http: RouteCountsDto > recent'],
  },
  {
    row: "A Spring file's groups and active profile apply",
    names: ['cli: corral config import spring > --keep-default-profile'],
  },
  {
    row: 'the field `watch.endsAfterMs` is removed',
    names: ['http: ScopeList > scopes[].watch.endsAfterMs', 'http: ScopeStatus > watch.endsAfterMs'],
  },
];

/** Returns a page of the last release's manual, as its reader has it after the upgrade steps. */
export function withUpgradeSteps(page: string, text: string): string {
  return EXCEPTIONS.flatMap(({ edits = [] }) => edits)
    .filter((edit) => edit.page === page)
    .reduce((before, { from, to }) => {
      if (!before.includes(from)) throw new Error(`${page} of the last release does not have the text ${from}`);
      return before.replaceAll(from, () => to);
    }, text);
}
