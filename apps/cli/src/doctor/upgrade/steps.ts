/** Decides which steps of the changelog's table "Before you upgrade" apply to a cluster. A new release replaces this list. */

/** What the stored state shows of the features that the steps are about. */
export interface Usage {
  /** The scopes whose releases come from files or folders. */
  readonly scopesWithFiles: readonly string[];
  readonly databaseGroups: readonly string[];
  readonly jobs: readonly string[];
  /** The stored tokens that lose a name in use. */
  readonly narrowedTokens: readonly string[];
  readonly isStandalone: boolean;
}

export interface StepVerdict {
  /** The name of the step in the changelog. */
  readonly step: string;
  /** `unknown` means that the step concerns something that Corral does not store, such as the code of a service. */
  readonly applies: 'no' | 'unknown' | 'yes';
  /** What the step applies to. */
  readonly names: readonly string[];
}

type Rule = (usage: Usage) => Omit<StepVerdict, 'step'>;

const appliesTo = (names: readonly string[]): ReturnType<Rule> => ({ applies: names.length > 0 ? 'yes' : 'no', names });
const unknown: Rule = () => ({ applies: 'unknown', names: [] });
const toFiles: Rule = ({ scopesWithFiles }) => appliesTo(scopesWithFiles);
const toDatabases: Rule = ({ databaseGroups }) => appliesTo(databaseGroups);

/** The grants in token files and those of OpenID groups are not stored, so the stored tokens cannot rule the step out. */
const toGrants: Rule = (usage) => (usage.narrowedTokens.length > 0 ? appliesTo(usage.narrowedTokens) : unknown(usage));

const RULES: Readonly<Record<string, Rule>> = {
  'Names of files': toFiles,
  Conflicts: toFiles,
  'Unchanged files': toFiles,
  Rollbacks: unknown,
  'Programs of 0.6.0': unknown,
  'Failsafe mode': toDatabases,
  'Stopping an agent': toDatabases,
  Jobs: ({ jobs }) => appliesTo(jobs),
  Flags: unknown,
  'Standalone servers': ({ isStandalone }) => appliesTo(isStandalone ? ['this server'] : []),
  Values: unknown,
  'The watch': unknown,
  Grants: toGrants,
  NestJS: unknown,
};

export const judgeSteps = (usage: Usage): StepVerdict[] =>
  Object.entries(RULES).map(([step, rule]) => ({ step, ...rule(usage) }));

const NAMES_MAX = 10;

export function stepsInWords(verdicts: readonly StepVerdict[]): string[] {
  const having = (wanted: StepVerdict['applies']): StepVerdict[] =>
    verdicts.filter(({ applies }) => applies === wanted);
  const section = (title: string, steps: readonly StepVerdict[]): string[] =>
    steps.length === 0 ? [] : ['', title, ...steps.map(lineOf)];
  return [
    'The table "Before you upgrade" in the changelog describes each step.',
    ...section('These steps apply:', having('yes')),
    ...section('Read these too, because the stored state does not show whether they apply:', having('unknown')),
    ...section('These do not apply:', having('no')),
  ];
}

function lineOf({ names, step }: StepVerdict): string {
  if (names.length === 0) return `  ${step}`;
  const more = names.length > NAMES_MAX ? `, and ${names.length - NAMES_MAX} more` : '';
  return `  ${step}: ${names.slice(0, NAMES_MAX).join(', ')}${more}`;
}
