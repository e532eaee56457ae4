import { ImportError } from '../import-error.js';

const tokensOf = (expression: string): string[] => expression.match(/[()&|!]|[^()&|!\s]+/gu) ?? [];

/** The profiles that an expression such as `dev | test` names. */
export const profilesIn = (expression: string): string[] =>
  tokensOf(expression).filter((token) => !'()&|!'.includes(token));

/** Whether one of Spring's profile expressions holds. @throws ImportError if it is malformed */
export function matches(expression: string, active: readonly string[]): boolean {
  const tokens = tokensOf(expression);
  const fail = (): never => {
    throw new ImportError(`"${expression}" is not a profile expression`);
  };
  const operand = (): boolean => {
    const token = tokens.shift() ?? fail();
    if (token === '!') return !operand();
    if (token !== '(') return '&|)'.includes(token) ? fail() : active.includes(token);
    const inner = sequence();
    return tokens.shift() === ')' ? inner : fail();
  };
  // Spring does not let `&` and `|` mix without parentheses.
  const sequence = (): boolean => {
    const operands = [operand()];
    const [operator] = tokens;
    while ((operator === '&' || operator === '|') && tokens[0] === operator) {
      tokens.shift();
      operands.push(operand());
    }
    return operator === '&' ? operands.every(Boolean) : operands.some(Boolean);
  };
  const result = sequence();
  return tokens.length === 0 ? result : fail();
}
