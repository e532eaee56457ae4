/** One thing that is wrong with a configuration. */
export interface ConfigurationProblem {
  /** Where it is written, if not in the file that the error names: `environment`, `command line`. */
  readonly place?: string;
  /** Counts from 1. */
  readonly line?: number | undefined;
  /** As it is written there; empty when the problem is the file as a whole. */
  readonly key: string;
  /** Names the value and what is allowed. */
  readonly sentence: string;
  /** Of the system error behind it, such as `EACCES`. */
  readonly code?: string | undefined;
}

/** The configuration is invalid. The message has a line for every problem, not only for the first. */
export class ConfigurationError extends Error {
  override readonly name = 'ConfigurationError';

  constructor(
    readonly file: string,
    readonly problems: readonly ConfigurationProblem[],
    options?: ErrorOptions,
  ) {
    super(problems.map((problem) => describeProblem(file, problem)).join('\n'), options);
  }
}

function describeProblem(file: string, { place = file, line, key, sentence }: ConfigurationProblem): string {
  return [line === undefined ? place : `${place}:${line}`, ...(key === '' ? [] : [key]), sentence].join(': ');
}
