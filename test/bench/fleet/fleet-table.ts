/** The table of the row "fleet": this build beside the baseline, etcd and bare Node.js, with the ratios and the goals. */
import { alignTable } from '../table.js';
import type { Measurement } from './measurement.js';

export type FleetSystem = 'corral' | 'baseline' | 'etcd' | 'node';

/** One line of the table: the same figure of each system that has it. */
export type FleetLine = { readonly title: string } & Partial<Record<FleetSystem, Measurement>>;

export interface FleetResults {
  /** What a reader must know about the servers to judge the figures. */
  readonly notes: readonly string[];
  readonly lines: readonly FleetLine[];
  /** Why a system lacks figures. */
  readonly failures: readonly string[];
}

const PEERS = [
  ['baseline', 'baselineRatioMax'],
  ['etcd', 'etcdRatioMax'],
  ['node', undefined],
] as const;

export function renderFleet({ failures, lines, notes }: FleetResults): string {
  const peers = PEERS.filter(([system]) => lines.some((line) => line[system] !== undefined));
  const header = ['', 'Corral', 'goal', ...peers.flatMap(([system]) => [system, 'ratio', 'goal'])];
  const rows = lines.map((line) => {
    const { corral, title } = line;
    const ofPeers = peers.flatMap(([system, goal]) => {
      const ratio = ratioOf(corral, line[system]);
      return [show(line[system]), ratio?.toFixed(2) ?? '-', verdict(ratio, goal && corral?.[goal], false)];
    });
    return [title, show(corral), verdict(corral?.value, corral?.valueMax, corral?.isLowerBound === true), ...ofPeers];
  });
  return [...notes, '', alignTable(header, rows), ...failures.map((failure) => `\nFAILED: ${failure}`)].join('\n');
}

export function show(measurement: Measurement | undefined): string {
  if (measurement === undefined) return '-';
  const { isLowerBound, unit, value } = measurement;
  const size = Math.abs(value);
  const digits = Number.isInteger(value) || size >= 100 ? 0 : size >= 1 ? 1 : 3;
  const text = value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
  return `${isLowerBound === true ? 'over ' : ''}${text} ${unit}`.trim();
}

/** There is no ratio to 0, or of a lower bound. A peer that was cut off counts with its time until then. */
function ratioOf(own: Measurement | undefined, other: Measurement | undefined): number | undefined {
  if (own === undefined || other === undefined || other.value === 0) return undefined;
  return own.isLowerBound === true ? undefined : own.value / other.value;
}

function verdict(value: number | undefined, bound: number | undefined, isLowerBound: boolean): string {
  if (bound === undefined) return '';
  const goal = `<= ${Number(bound.toFixed(2))}`;
  if (value !== undefined && value > bound) return `${goal} NO`;
  return value === undefined || isLowerBound ? `${goal} unknown` : `${goal} yes`;
}
