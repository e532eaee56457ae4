import type { EffectiveConfig } from '../documents.js';
import type { TimeBudget } from '../background/run-in-background.js';
import { type LevelDocument, mergeLevels } from '../effective.js';
import { ValidationError, type ValidationIssue } from '../errors.js';
import { limits } from '../limits.js';
import { checkSchemas } from './check-schemas.js';
import { APPLICATION_SCHEMA, type SchemaCheck } from './schema-check.js';

/** A violation that a custom validator reports. */
export interface ValidatorIssue {
  /** The document that has the violation. Default: the merged tree of the application. */
  readonly document?: string;
  /** The JSON pointer to the invalid value. */
  readonly path: string;
  /** The constraint that the field violates. */
  readonly message: string;
  /** If true, the release is made all the same, and its result lists this issue in `warnings`. */
  readonly isWarning?: boolean;
}

/** A custom validator: it gets what one combination of profiles would see, and returns the violations. */
export type ConfigValidator = (
  config: EffectiveConfig,
  profiles: readonly string[],
  /** The documents of all profiles before they are merged, first those of the namespace's defaults and then the application's own. */
  unmerged?: readonly (readonly LevelDocument[])[],
  /** Reads the values that these profiles see before the release. They are empty if they cannot be read. */
  previous?: () => Promise<EffectiveConfig['values']>,
) => readonly ValidatorIssue[] | Promise<readonly ValidatorIssue[]>;

/** A release that has not been written yet, and what it is checked with. */
export interface Proposal extends SchemaCheck {
  readonly release: number;
  readonly defaultsRelease: number;
  readonly validators: readonly ConfigValidator[];
  /** Reads what `scopes` replaces. */
  readonly readStable?: () => Promise<readonly (readonly LevelDocument[])[]>;
  /** Reads what `schemas` replaces. */
  readonly readStableSchemas?: () => Promise<SchemaCheck['schemas']>;
}

/**
 * Checks what every known combination of profiles would see. Schemas are checked within the time budget of the release. Resolves with
 * the warnings of the validators.
 * @throws ValidationError with all that is wrong, up to a bound
 */
export async function validateProposal(proposal: Proposal, budget: TimeBudget): Promise<string[]> {
  const { scopes, schemas, profileSets, validators } = proposal;
  const issues = schemas.length === 0 ? [] : [...(await checkSchemas({ scopes, schemas, profileSets }, budget))];
  const warnings = new Set<string>();
  if (issues.length > 0 && (await wereStoredUnchecked(issues, proposal, budget)))
    for (const { message, path } of issues.splice(0))
      warnings.add(`${path} ${message}, and was invalid before this change too; correct the value or the schema`);
  for (const profiles of validators.length === 0 ? [] : profileSets) {
    if (issues.length >= limits.issuesMax) break;
    for (const { document = APPLICATION_SCHEMA, isWarning, ...issue } of await validatorIssues(proposal, profiles)) {
      if (isWarning === true) warnings.add(`${issue.path} ${issue.message}`);
      else issues.push({ document, ...issue, profiles });
    }
  }
  if (issues.length > 0) throw new ValidationError(issues.slice(0, limits.issuesMax));
  return [...warnings].slice(0, limits.issuesMax);
}

/** Up to 0.3.0, schemas did not see dotted keys. A value that was stored then must not block the changes of other keys. */
async function wereStoredUnchecked(
  issues: readonly ValidationIssue[],
  { profileSets, readStable, readStableSchemas, schemas, scopes }: Proposal,
  budget: TimeBudget,
): Promise<boolean> {
  // A list that is cut short may lack a new issue.
  if (issues.length >= limits.issuesMax || budget.leftMs <= 0) return false;
  if ((await checkSchemas({ scopes, schemas, profileSets, isLiteral: true }, budget)).length > 0) return false;
  const stable = { scopes: (await readStable?.()) ?? [], schemas: (await readStableSchemas?.()) ?? [] };
  const before = await checkSchemas({ ...stable, profileSets }, budget);
  const known = new Set(before.map((each) => JSON.stringify(each)));
  return issues.every((each) => known.has(JSON.stringify(each)));
}

async function validatorIssues(proposal: Proposal, profiles: readonly string[]): Promise<ValidatorIssue[]> {
  const { release, defaultsRelease, scopes, validators } = proposal;
  const config: EffectiveConfig = { release, defaultsRelease, ...mergeLevels(scopes, profiles) };
  const previous = async (): Promise<EffectiveConfig['values']> =>
    mergeLevels((await proposal.readStable?.()) ?? [], profiles).values;
  const found = await Promise.all(validators.map(async (validator) => validator(config, profiles, scopes, previous)));
  return found.flat();
}

/**
 * The combinations to check: those that live subscribers use, and each profile that has documents by itself. No profile at all is only
 * checked when a subscriber has none or when there are no profiles: a value may exist in every profile and not without one.
 */
export function knownProfileSets(
  documents: readonly { readonly profile?: string | undefined }[],
  inUse: readonly (readonly string[])[],
): readonly (readonly string[])[] {
  const single = documents.flatMap(({ profile }) => (profile === undefined ? [] : [[profile]]));
  const sets = [...inUse, ...single];
  const byName = new Map((sets.length === 0 ? [[]] : sets).map((set) => [set.join(','), set] as const));
  return [...byName.values()].slice(0, limits.profileSetsMax);
}
