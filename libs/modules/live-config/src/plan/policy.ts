import { type JudgingOptions, WATCH_MS_MAX, WATCH_MS_MIN } from '../records/release-watch.js';
import { AUTO, checkRolloutSpec, objectAt, type RolloutSpec } from '../records/rollout-spec.js';
import { checkFlag, checkOptionNames, checkWhole } from '../values/check-value.js';
import { InvalidInputError, TooLargeError } from '../values/errors.js';
import { limits } from '../values/limits.js';
import { checkName, checkText } from '../values/names.js';

const STRATEGIES_MAX = 32;

/** The rules for all releases of a namespace. */
export interface NamespacePolicy {
  /** Rollouts that a release can ask for by name. */
  readonly strategies: Readonly<Record<string, RolloutSpec>>;
  /** The strategy by which every change of documents is staged, provided that it has live subscribers. */
  readonly requiredStrategy?: string | undefined;
  /** A change takes effect only when a second identity approves it. */
  readonly requireApproval: boolean;
  /** Only admins may force a new release in an emergency. That is always so if the namespace requires approval. */
  readonly emergencyRequiresAdmin?: boolean | undefined;
  /** The keys that belong to this environment, such as `db` or `*.url`. A promotion copies them only if it names them. */
  readonly environmentKeys?: readonly string[] | undefined;
  /** Every change of documents is watched for at least this time after its rollout, and a wait includes that. */
  readonly watchMs?: number | undefined;
}

/** The rules and the `strategies` of a policy that are to change. `null` removes one. */
export type PolicyRules = Readonly<Record<string, unknown>>;

/** What the policy lets a writer choose for a release. */
export interface ReleaseChoices {
  /** The strategies that a release may name. */
  readonly strategies: readonly string[];
  /** If this is set, a release can neither go to all subscribers at once, nor have stages of its own. */
  readonly requiredStrategy?: string | undefined;
  readonly requiresApproval: boolean;
  /** The role that an emergency release requires. */
  readonly emergencyRole: 'admin' | 'writer';
}

export const NO_POLICY: NamespacePolicy = { strategies: {}, requireApproval: false };

/** Every namespace has these strategies, unless its policy defines one of the same name. */
const BUILT_IN_STRATEGIES: NamespacePolicy['strategies'] = {
  canary: { stages: [{ name: 'canary', select: { percent: 10 }, soakMs: 60_000, gate: AUTO }] },
};

/** How a release asks to be staged. */
export interface RolloutChoice extends JudgingOptions {
  readonly rollout?: RolloutSpec | undefined;
  readonly strategy?: string | undefined;
}

/** A misspelt key would silently switch a rule off, so every key is checked. @throws InvalidInputError | TooLargeError */
export function checkPolicy(policy: Partial<NamespacePolicy>, gates?: readonly string[]): NamespacePolicy {
  const names = {
    strategies: true,
    requiredStrategy: true,
    requireApproval: true,
    emergencyRequiresAdmin: true,
    environmentKeys: true,
    watchMs: true,
  } as const;
  const {
    emergencyRequiresAdmin = false,
    environmentKeys = [],
    requireApproval = false,
    requiredStrategy,
    strategies = {},
    watchMs,
  } = checkOptionNames(objectAt('policy', policy), names);
  checkFlag('requireApproval', requireApproval);
  checkFlag('emergencyRequiresAdmin', emergencyRequiresAdmin);
  const rules = {
    requireApproval,
    ...(emergencyRequiresAdmin && { emergencyRequiresAdmin }),
    ...(checkKeyPatterns(environmentKeys).length > 0 && { environmentKeys }),
    ...(watchMs !== undefined && { watchMs: checkWatchMs(watchMs) }),
  };
  const entries = Object.entries(objectAt('strategies', strategies));
  if (entries.length > STRATEGIES_MAX) throw new TooLargeError('number of strategies', entries.length, STRATEGIES_MAX);
  const checked = Object.fromEntries(
    entries.map(([name, spec]) => [checkName('strategy name', name), checkStrategy(`strategies.${name}`, spec, gates)]),
  );
  if (requiredStrategy === undefined) return { strategies: checked, ...rules };
  strategyNamed(checked, 'requiredStrategy', requiredStrategy);
  return { strategies: checked, requiredStrategy, ...rules };
}

/** Returns a policy that has yet to be checked. @throws InvalidInputError */
export function withRules(before: NamespacePolicy | undefined, rules: PolicyRules): Partial<NamespacePolicy> {
  const laidOver = (old: object | undefined, named: object): object =>
    Object.fromEntries(Object.entries({ ...old, ...named }).filter(([, value]) => value !== null));
  const { strategies } = objectAt('policy', rules);
  const named =
    strategies == null ? {} : { strategies: laidOver(before?.strategies, objectAt('strategies', strategies)) };
  return laidOver(before, { ...rules, ...named });
}

/** @throws InvalidInputError */
export const checkWatchMs = (watchMs: number): number => checkWhole('watchMs', watchMs, WATCH_MS_MIN, WATCH_MS_MAX);

function checkKeyPatterns(patterns: unknown): readonly string[] {
  if (!Array.isArray(patterns) || patterns.includes(''))
    throw new InvalidInputError('environmentKeys', 'must be a list of keys, such as [db, "*.url"]');
  if (patterns.length > limits.environmentKeysMax)
    throw new TooLargeError('number of environmentKeys', patterns.length, limits.environmentKeysMax);
  return (patterns as string[]).map((pattern, i) => checkText(`environmentKeys[${i}]`, pattern, limits.keyLengthMax));
}

export function choicesUnder(policy: NamespacePolicy): ReleaseChoices {
  const { emergencyRequiresAdmin = false, requireApproval, requiredStrategy, strategies } = policy;
  return {
    strategies:
      requiredStrategy === undefined ? Object.keys({ ...BUILT_IN_STRATEGIES, ...strategies }) : [requiredStrategy],
    requiredStrategy,
    requiresApproval: requireApproval,
    emergencyRole: emergencyRequiresAdmin || requireApproval ? 'admin' : 'writer',
  };
}

/** Checks a rollout that was read from a file. @throws InvalidInputError | TooLargeError */
export function checkStrategy(field: string, spec: RolloutSpec, gates?: readonly string[]): RolloutSpec {
  return checkRolloutSpec(spec, gates, field);
}

/** The rollout that a release asks for, or that the policy requires of it. @throws InvalidInputError */
export function rolloutUnder(policy: NamespacePolicy, { rollout, strategy }: RolloutChoice): RolloutSpec | undefined {
  const { requiredStrategy: required, strategies } = policy;
  if (rollout !== undefined && strategy !== undefined) {
    throw new InvalidInputError('strategy', 'cannot be combined with rollout');
  }
  if (required !== undefined && (rollout !== undefined || (strategy ?? required) !== required)) {
    const field = rollout === undefined ? 'strategy' : 'rollout';
    throw new InvalidInputError(field, `is not allowed: the namespace requires the strategy ${required}`);
  }
  const name = strategy ?? required;
  return name === undefined ? rollout : strategyNamed(strategies, 'strategy', name);
}

function strategyNamed(own: NamespacePolicy['strategies'], field: string, name: string): RolloutSpec {
  const strategies = { ...BUILT_IN_STRATEGIES, ...own };
  if (Object.hasOwn(strategies, checkName(field, name))) return strategies[name]!;
  const known = Object.keys(strategies).join(', ');
  throw new InvalidInputError(field, `must be a strategy of the namespace's policy (${known}), not ${name}`);
}
