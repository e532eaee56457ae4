/** Finds the examples of a Markdown page. CONTRIBUTING.md describes the conventions. */

/** A code block that is run, or saved for later blocks to use. */
export interface Example {
  readonly language: string;
  readonly code: string;
  /** The line of its opening fence. */
  readonly line: number;
  /** Set if the block is saved under this name instead of run. */
  readonly file: string | undefined;
  readonly retries: boolean;
  /** Lines that must appear in its output. */
  readonly expected: readonly string[];
}

const BLOCK = /^```(\w+)(?: ([\w-]+))?\n([^]*?)^```$(?:\n\n```text\n([^]*?)^```$)?/gm;
const FILE_NAME = /^(?:\/\/|#) ([\w-]+\.\w+)\n/;

export function examplesOf(page: string): Example[] {
  return [...page.matchAll(BLOCK)].flatMap((match) => {
    const [, language = '', mode, code = '', output = ''] = match;
    const file = FILE_NAME.exec(code)?.[1];
    const expected = output.split('\n').filter((line) => line !== '');
    // A Python program without output needs arguments, and has a test of its own.
    const isRunnable = language === 'sh' || language === 'ts' || (language === 'python' && expected.length > 0);
    if (mode === 'no-run' || !(isRunnable || file !== undefined)) return [];
    const line = page.slice(0, match.index).split('\n').length;
    return [{ language, code, line, file, retries: mode === 'retry', expected }];
  });
}
