import type { KeyChange } from '../keys/key-change.js';
import type { ConfigValue } from '../tree.js';

export const FLAG_OPERATORS = ['is', 'starts_with', 'ends_with'] as const;

/** Gives a feature to the users with a certain attribute. */
export interface FlagRule {
  /** A field of the evaluation context, such as `tenant`. */
  readonly attribute: string;
  readonly operator: (typeof FLAG_OPERATORS)[number];
  readonly value: string;
}

/** A change of a flag. It is applied to the flag as that is at the release, and leaves alone whatever it does not name. */
export interface FlagStep {
  /** Creates the flag, which must not exist yet. A new flag is off unless `isOn` is true. */
  readonly isNew?: boolean | undefined;
  /** Switches the flag. A flag that is off keeps its rules and its share. */
  readonly isOn?: boolean | undefined;
  /** The percentage of the users without a rule who get the feature, with at most two decimals. */
  readonly share?: number | undefined;
  readonly add?: readonly FlagRule[] | undefined;
  readonly remove?: readonly FlagRule[] | undefined;
}

/** The variant that an evaluation of an undefined flag counts as. */
export const MISSING_VARIANT = '(not defined)';

/** How often a process has evaluated one definition of a flag. */
export interface FlagCount {
  readonly name: string;
  /** The fingerprint of the definition. */
  readonly revision: string;
  /** The number of evaluations by variant. */
  readonly variants: Readonly<Record<string, number>>;
}

/** Returns the evaluations since its last call, each with the value that the flag had. */
export type FlagMeter = () => readonly (Omit<FlagCount, 'revision'> & { readonly value?: unknown })[];

/** A flag with its use. */
export interface ListedFlag {
  /** The name without `flags.`. */
  readonly name: string;
  /** The value, with `{encrypted}` in place of each secret. It is absent if code asks for a flag that nobody has defined. */
  readonly value?: ConfigValue | undefined;
  /** Says who has the feature, such as `on for tenant acme, and 10 % of the others`. */
  readonly summary: string;
  /** The profile of the strongest document that sets the flag. */
  readonly profile?: string | undefined;
  /** Whether the whole flag comes from the defaults of the namespace. */
  readonly isInherited?: boolean | undefined;
  readonly changed?: KeyChange | undefined;
  /** When a process last reported an evaluation. */
  readonly usedAtMs?: number | undefined;
  /** The evaluations of the present definition, with the most frequent variant first. */
  readonly split: readonly { readonly variant: string; readonly count: number }[];
  /** Why the flag can probably be removed. */
  readonly stale?: string | undefined;
}

/** A flag whose definition differs between two versions of a document. */
export interface FlagChange {
  readonly name: string;
  /** Says who had the feature. It is absent if the document did not have the flag. */
  readonly before?: string | undefined;
  readonly after?: string | undefined;
  /** The paths of the changed values that the two descriptions account for. */
  readonly paths: readonly string[];
}
