import type { PlacedPattern, TrafficIssue } from '@corral/mesh';

/** Finds the patterns that proxies would reject. They read them with RE2, whose syntax differs from JavaScript's. */
type PatternCheck = (patterns: readonly PlacedPattern[]) => readonly TrafficIssue[];

/** Loads RE2's syntax for JavaScript, which is as large as the rest of the mesh. */
export async function loadPatternCheck(): Promise<PatternCheck> {
  const { RE2JS, RE2JSSyntaxException } = await import('re2js');
  return (patterns) => {
    const costly = findCostlyPattern(patterns);
    if (costly !== undefined) return [costly];
    return patterns.flatMap(({ path, pattern }) => {
      try {
        RE2JS.compile(pattern);
        return unknownClassesIn(pattern).map((name) => ({
          path,
          message: `must be a regular expression of RE2, which has no class \\p{${name}}`,
        }));
      } catch (error) {
        if (!(error instanceof RE2JSSyntaxException)) throw error;
        return [{ path, message: `must be a regular expression of RE2: ${reasonOf(error)}` }];
      }
    });
  };
}

/** Also matches quotations and other escapes, so that text in those is skipped. */
const NAMED_CLASS = /\\Q.*?(?:\\E|$)|\\[pP]\{\^?([^}]*)\}|\\./gs;
const GENERAL_CATEGORY = /^(?:Any|(?!Cn)[A-Z][a-z]?)$/;

/** re2js knows properties such as Emoji. RE2 for C++, which Envoy uses, has only general categories and scripts. */
function unknownClassesIn(pattern: string): readonly string[] {
  const names = [...pattern.matchAll(NAMED_CLASS)].flatMap(([, name]) => name ?? []);
  return names.filter((name) => !GENERAL_CATEGORY.test(name) && !isScript(name));
}

function isScript(name: string): boolean {
  try {
    RegExp(`\\p{Script=${name}}`, 'u');
    return name !== 'Unknown';
  } catch {
    return false;
  }
}

function reasonOf({ message }: Error): string {
  return message.replace(/^error parsing regexp: /, '').replaceAll('`', '');
}

/** About 10 µs each to compile, which blocks the platform. */
const PATTERN_COST_MAX = 10_000;
const RELEASE_COST_MAX = 50_000;

/** Repeats of groups multiply what is within. `\\E` may end an empty quotation after another repeat. */
const REPEAT = /(\)|\\E)?\{(\d+)(?:,(\d*))?\}/g;
const UNICODE_CLASS = /\\p/gi;
const UNICODE_CLASS_COST = 100;
/** RE2 folds each character of a range by itself. */
const IGNORES_CASE = /\(\?[a-z-]*i/i;
const WIDE_RANGE = /-(?:\\x|[^\0-\x7f])/g;
const WIDE_RANGE_COST = 5_000;

/** Finds the first pattern that is too costly to compile, by itself or after those before it. */
export function findCostlyPattern(patterns: readonly PlacedPattern[]): TrafficIssue | undefined {
  let sum = 0;
  for (const { path, pattern } of patterns) {
    const cost = costOf(pattern);
    if (cost > PATTERN_COST_MAX) {
      return { path, message: `must cost at most ${PATTERN_COST_MAX} (length times repeats), not ${cost}` };
    }
    sum += cost;
    if (sum > RELEASE_COST_MAX) {
      return {
        path,
        message: `must not raise the cost of all patterns (length times repeats) over ${RELEASE_COST_MAX}`,
      };
    }
  }
  return undefined;
}

/** An upper bound of the instructions that the pattern compiles to. */
function costOf(pattern: string): number {
  let groupRepeats = 1;
  let repeatsMax = 1;
  for (const [, group, min, max] of pattern.matchAll(REPEAT)) {
    const repeats = Math.max(1, Number(min), Number(max ?? 0));
    if (group === undefined) repeatsMax = Math.max(repeatsMax, repeats);
    else groupRepeats *= repeats;
  }
  const classes = [...pattern.matchAll(UNICODE_CLASS)].length * UNICODE_CLASS_COST;
  const ranges = IGNORES_CASE.test(pattern) ? [...pattern.matchAll(WIDE_RANGE)].length * WIDE_RANGE_COST : 0;
  return (pattern.length + classes) * groupRepeats * repeatsMax + ranges;
}
