/**
 * A report is what a process says about itself. A module declares each report in one place: its type, and beside it a table with a rule for
 * every field. The platform's input class, the OpenAPI document and the module's own checks are derived from that table, and the compiler
 * refuses a table that lacks a field of its type.
 */

type Range = { readonly min: number; readonly max: number };

export type ScalarRule =
  | { readonly kind: 'flag' }
  | ({ readonly kind: 'integer' } & Range)
  | ({ readonly kind: 'text' } & Range)
  | { readonly kind: 'choice'; readonly choices: readonly string[] };

export type ReportRule =
  | ScalarRule
  | { readonly kind: 'name' }
  | { readonly kind: 'texts'; readonly max: number; readonly lengthMax: number }
  | ({ readonly kind: 'integers'; readonly itemsMax: number } & Range)
  | { readonly kind: 'part'; readonly part: ReportPart }
  | { readonly kind: 'parts'; readonly part: ReportPart; readonly max: number };

/** The rule of one field, with what the OpenAPI document says about it. */
export type ReportField<Rule = ReportRule> = Rule & {
  readonly description: string;
  readonly example?: unknown;
  readonly isRequired?: true;
};

/** The table of a report. It must have every field of the type, and require exactly those that the type requires. */
export type ReportFields<Report, Rule = ReportRule> = {
  readonly [Name in keyof Report]-?: ReportField<Rule> &
    (undefined extends Report[Name] ? { readonly isRequired?: never } : { readonly isRequired: true });
};

/** An object inside a report. */
export interface ReportPart<Report = never> {
  /** The OpenAPI document calls its schema `NAMEDto`. */
  readonly name: string;
  readonly fields: [Report] extends [never] ? Readonly<Record<string, ReportField>> : ReportFields<Report>;
}
