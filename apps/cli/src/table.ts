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
