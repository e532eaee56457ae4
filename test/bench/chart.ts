/** Draws the headline ratios for the README and the manual. */
import { readFileSync, writeFileSync } from 'node:fs';
import { init } from 'echarts';
import type { FleetLine } from './fleet/fleet-table.js';
import { HEADLINES, type Ratios, updateRatios } from './headlines.js';
import type { Figure } from './table.js';

const RATIOS_FILE = new URL('../../bench/headlines.json', import.meta.url);
const CHART_FILE = new URL('../../../docs/performance.svg', import.meta.url);
const WIDTH = 860;
const ROW_HEIGHT = 30;
const MARGINS = { left: 340, right: 40, top: 48, bottom: 36 };
const WON_COLOR = '#3f9460';
const LOST_COLOR = '#c9634a';

/** Stores the headline ratios of a run, and draws the chart again. */
export function updateChart(figures: readonly Figure[], lines: readonly FleetLine[]): void {
  const ratios = updateRatios(JSON.parse(readFileSync(RATIOS_FILE, 'utf8')) as Ratios, figures, lines);
  writeFileSync(RATIOS_FILE, `${JSON.stringify(ratios, null, 2)}\n`);
  writeFileSync(CHART_FILE, `${drawChart(ratios)}\n`);
}

/** The bars show logarithms, so that they begin at a tie, and half is as long as twice. */
function drawChart(ratios: Ratios): string {
  const rows = HEADLINES.filter(({ title }) => title in ratios);
  const height = MARGINS.top + rows.length * ROW_HEIGHT + MARGINS.bottom;
  const chart = init(null, null, { renderer: 'svg', ssr: true, width: WIDTH, height });
  const bars = rows.map(({ title }) => {
    const ratio = ratios[title]!;
    const isLost = ratio > 1;
    const label = { show: true, position: isLost ? 'right' : 'left', formatter: String(ratio) };
    return { value: Math.log2(ratio), label, itemStyle: { color: isLost ? LOST_COLOR : WON_COLOR } };
  });
  const reach = Math.ceil(Math.max(...bars.map(({ value }) => Math.abs(value))) + 0.5);
  chart.setOption({
    animation: false,
    backgroundColor: '#fff',
    title: { text: "Corral's cost or time, divided by the peer's. Less is better.", textStyle: { fontSize: 15 } },
    grid: MARGINS,
    xAxis: { min: -reach, max: reach, interval: 1, axisLabel: { formatter: formatPower } },
    yAxis: { type: 'category', inverse: true, data: rows.map(({ label }) => label), axisLabel: { fontSize: 13 } },
    series: { type: 'bar', data: bars },
  });
  const svg = chart.renderToSVGString();
  chart.dispose();
  return svg;
}

function formatPower(exponent: number): string {
  return exponent < 0 ? `1/${2 ** -exponent}` : String(2 ** exponent);
}
