import type { PlacedPattern, TrafficIssue } from '@corral/mesh';
import { findCostlyPattern } from './pattern-cost.js';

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
