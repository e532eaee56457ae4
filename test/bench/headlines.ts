/**
 * The ratios that the README shows in one chart. Their rows need different peers and options, and take an hour together, so a run with
 * `--chart` replaces the ratios that it has measured, and keeps the others. Each ratio still comes from one run of both systems.
 */
import type { FleetLine } from './fleet/fleet-table.js';
import { type Figure, peerOf } from './table.js';

/** A cost or a duration, so that a ratio below 1 always means that Corral is better. */
interface Headline {
  readonly label: string;
  /** The title of the figure in the benchmark's table. */
  readonly title: string;
}

export const HEADLINES: readonly Headline[] = [
  { label: '5,000 processes at rest: CPU (etcd)', title: 'fleet of 5,000 processes: all servers, CPU' },
  { label: '5,000 processes at rest: memory (etcd)', title: 'fleet of 5,000 processes: all servers, memory' },
  { label: 'CPU of a registration (etcd)', title: 'server CPU per registration, after a start' },
  {
    label: 'A release reaches 1,000 processes (etcd)',
    title: 'fleet of 1,000 processes: a release with its preflight reaches them in',
  },
  { label: 'A change reaches 1,000 long polls (Consul)', title: 'configuration to 1,000 long polls: p50' },
  {
    label: 'A change reaches a file (consul-template)',
    title: 'run: a changed value to the file, beside consul-template',
  },
  {
    label: "Outage when PostgreSQL's host dies (Patroni)",
    title: "PostgreSQL: outage when the primary's host dies, against Patroni, with default timeouts",
  },
  {
    label: "Outage when Redis's host dies (Sentinel)",
    title: "Redis: outage when the primary's host dies, against Sentinel, with default timeouts",
  },
  { label: "Pause when the leader's host dies (etcd)", title: 'a silent leader: next acknowledged write' },
  { label: 'CPU of a write (ZooKeeper)', title: 'set: server CPU per operation' },
  { label: 'CPU of a read (ZooKeeper)', title: 'get: server CPU per operation' },
];

/** Corral's figure divided by the peer's, by the headline's title. */
export type Ratios = Readonly<Record<string, number>>;

/** Returns the earlier ratios with those that a run has measured. A figure counts only if both systems have it. */
export function updateRatios(earlier: Ratios, figures: readonly Figure[], lines: readonly FleetLine[]): Ratios {
  const measured = new Map<string, number>();
  const note = (title: string, corral: number | undefined, peer: number | undefined): void => {
    if (corral !== undefined && peer !== undefined) measured.set(title, Number((corral / peer).toPrecision(2)));
  };
  for (const figure of figures) note(figure.title, figure.corral, peerOf(figure));
  for (const { corral, etcd, title } of lines) note(title, corral?.value, etcd?.value);
  const ratios: Record<string, number> = {};
  for (const { title } of HEADLINES) {
    const ratio = measured.get(title) ?? earlier[title];
    if (ratio !== undefined) ratios[title] = ratio;
  }
  return ratios;
}
