import { untilStopped } from '../ensemble/until-stopped.js';
import type { CommandHost } from '../host/command-host.js';

const ENTER = '\u001b[?1049h\u001b[?25l';
const LEAVE = '\u001b[?1049l\u001b[?25h';
const CONTROL_C = '\u0003';
const HOME = '\u001b[H';
const TO_END_OF_LINE = '\u001b[K';
const TO_END_OF_SCREEN = '\u001b[J';

/** Fills the terminal with lines that are drawn again and again, until q or Ctrl-C. The last ones stay. */
export async function liveScreen(
  host: CommandHost,
  intervalMs: number,
  linesOf: () => Promise<readonly string[]>,
): Promise<void> {
  let lines: readonly string[] = [];
  const keys = new Keys();
  process.stdout.write(ENTER);
  try {
    await untilStopped(host, async (signal) => {
      const stopped = AbortSignal.any([signal, keys.quit]);
      while (!stopped.aborted) {
        lines = (await linesOf()).slice(0, process.stdout.rows - 1);
        const cut = lines.map((line) => `${line.slice(0, process.stdout.columns)}${TO_END_OF_LINE}\n`);
        process.stdout.write(`${HOME}${cut.join('')}${TO_END_OF_SCREEN}`);
        await host.clock.sleep(intervalMs, stopped).catch(() => undefined);
      }
    });
  } finally {
    keys.end();
    process.stdout.write(`${LEAVE}${lines.join('\n')}\n`);
  }
}

/** Reads single keys. Ctrl-C is one of them, and no signal then. */
class Keys {
  readonly #quit = new AbortController();
  readonly #read = (text: Buffer): void => {
    if (text.includes('q') || text.includes(CONTROL_C)) this.#quit.abort();
  };

  constructor() {
    if (!process.stdin.isTTY) return;
    process.stdin.setRawMode(true).on('data', this.#read).resume();
  }

  get quit(): AbortSignal {
    return this.#quit.signal;
  }

  end(): void {
    if (!process.stdin.isTTY) return;
    process.stdin.setRawMode(false).removeListener('data', this.#read).pause();
  }
}
