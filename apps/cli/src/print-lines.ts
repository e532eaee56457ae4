import { once } from 'node:events';

const CHUNK_CHARACTERS = 65_536;

let closed: AbortSignal | undefined;

/** Writes any number of lines to standard output, with back-pressure. Stops when the reader, such as `head`, closes the pipe. */
export async function printLines(lines: Iterable<string>): Promise<void> {
  closed ??= signalWhenClosed();
  let chunk = '';
  for (const line of lines) {
    chunk += `${line}\n`;
    if (chunk.length < CHUNK_CHARACTERS) continue;
    if (!process.stdout.write(chunk)) await once(process.stdout, 'drain', { signal: closed }).catch(() => undefined);
    if (closed.aborted) return;
    chunk = '';
  }
  if (chunk !== '') process.stdout.write(chunk);
}

/** One listener for all commands of a shell. It stays, because the error of a last write comes after the command. */
function signalWhenClosed(): AbortSignal {
  const closing = new AbortController();
  process.stdout.on('error', () => closing.abort());
  return closing.signal;
}

const CONTROL_CHARACTERS = /[\p{Cc}\p{Bidi_Control}]/gu;

/** Aligns the cells of each column. The first row is the heading. Control characters become `?`: a terminal would obey them. */
export function tableOf(cells: readonly (readonly string[])[]): string[] {
  const rows = cells.map((row) => row.map((cell) => cell.replace(CONTROL_CHARACTERS, '?')));
  const widths: number[] = [];
  for (const row of rows.filter((candidate) => candidate.length > 2)) {
    row.forEach((cell, column) => {
      widths[column] = Math.max(widths[column] ?? 0, cell.length);
    });
  }
  for (const [first = ''] of rows) widths[0] = Math.max(widths[0] ?? 0, first.length);
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}
