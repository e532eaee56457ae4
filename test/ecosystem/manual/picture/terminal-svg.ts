/** Draws a terminal session as an SVG that types itself: plain CSS, no script, so a README can show it. */

/** One line of the session. */
export interface TerminalLine {
  readonly kind: 'command' | 'output' | 'comment';
  readonly text: string;
}

const FONT_PX = 14;
const LINE_PX = 21;
const CHARACTER_PX = 8.43;
const MARGIN_PX = 22;
const TITLE_PX = 34;

/** How long a line is the newest one, before the next appears. */
const PAUSE_MS = { command: 900, output: 260, comment: 700 } as const;
/** How long the finished session stays before it begins again. */
const END_PAUSE_MS = 7000;

const COLORS = { background: '#10151d', bar: '#1b2330', command: '#e8edf4', output: '#9fb3c8', comment: '#6fcf97' };

/** The session as an SVG; without animation (a printer, a reader who asked for less motion) all lines are there. */
export function terminalSvg(title: string, lines: readonly TerminalLine[]): string {
  const columns = Math.max(...lines.map(({ text }) => text.length)) + 2;
  const width = Math.ceil(columns * CHARACTER_PX + 2 * MARGIN_PX);
  const height = TITLE_PX + lines.length * LINE_PX + 2 * MARGIN_PX - 8;
  const startsMs: number[] = [];
  let atMs = 400;
  for (const { kind } of lines) {
    startsMs.push(atMs);
    atMs += PAUSE_MS[kind];
  }
  const totalMs = atMs + END_PAUSE_MS;
  const keyframes = startsMs.map((startMs, i) => {
    const percent = ((startMs / totalMs) * 100).toFixed(2);
    return `@keyframes l${i}{0%,${percent}%{opacity:0}${(Number(percent) + 0.01).toFixed(2)}%,100%{opacity:1}}#l${i}{animation:l${i} ${totalMs}ms infinite}`;
  });
  const texts = lines.map(({ kind, text }, i) => {
    const y = TITLE_PX + MARGIN_PX + i * LINE_PX + 6;
    const prompt = kind === 'command' ? '<tspan fill="#f2c94c">$ </tspan>' : '';
    return `<text id="l${i}" x="${MARGIN_PX}" y="${y}" fill="${COLORS[kind]}" xml:space="preserve">${prompt}${escape(text)}</text>`;
  });
  const dots = ['#ff5f57', '#febc2e', '#28c840'].map(
    (color, i) => `<circle cx="${MARGIN_PX + i * 18}" cy="17" r="5.5" fill="${color}"/>`,
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" aria-label="${escape(title)}">`,
    `<style>text{font:${FONT_PX}px ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace}@media(prefers-reduced-motion:no-preference){${keyframes.join('')}}</style>`,
    `<rect width="${width}" height="${height}" rx="9" fill="${COLORS.background}"/>`,
    `<path d="M0 9a9 9 0 0 1 9-9h${width - 18}a9 9 0 0 1 9 9v${TITLE_PX - 9}H0z" fill="${COLORS.bar}"/>`,
    ...dots,
    `<text x="${width / 2}" y="22" text-anchor="middle" fill="${COLORS.output}">${escape(title)}</text>`,
    ...texts,
    '</svg>\n',
  ].join('\n');
}

function escape(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}
