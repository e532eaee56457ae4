/** The history files of a data directory. */
import { readdirSync, rmSync } from 'node:fs';
import type { DataDirectory } from '../data/data-directory.js';
import { type History, historyName, parseHistory } from './wal.js';

const RESERVED = '# Reserved by Corral: a promotion to this timeline may have begun on another server.\n';

const pathOf = (timeline: number): string => `pg_wal/${historyName(timeline)}`;

/** The timelines that have a history file or a reservation, the lowest first. */
export function timelinesIn(data: DataDirectory): number[] {
  const names = readdirSync(data.path('pg_wal')).filter((name) => /^[\dA-F]{8}\.history$/.test(name));
  return names.sort().map((name) => Number.parseInt(name, 16));
}

export const isReserved = (data: DataDirectory, timeline: number): boolean => data.read(pathOf(timeline)) === RESERVED;

export const historyIn = (data: DataDirectory, timeline: number): History =>
  parseHistory(timeline, data.read(pathOf(timeline)) ?? '');

/**
 * Makes the next promotion choose `timeline`. PostgreSQL takes the first number without a history file, so two servers that are promoted from the same
 * timeline would take the same one, and neither replication nor `pg_rewind` could tell their histories apart.
 */
export function reserveBelow(data: DataDirectory, timeline: number, current: number): void {
  for (let each = current + 1; each < timeline; each += 1)
    if (!data.has(pathOf(each))) data.write(pathOf(each), RESERVED);
}

/** A standby does not start if its newest history file is a reservation. */
export function dropReservations(data: DataDirectory): void {
  for (const timeline of timelinesIn(data).reverse()) {
    if (!isReserved(data, timeline)) return;
    rmSync(data.path(pathOf(timeline)));
  }
}

/** The real timelines that recovery would aim at next. */
export const laterTimelines = (data: DataDirectory, current: number): number[] =>
  timelinesIn(data).filter((timeline) => timeline > current && !isReserved(data, timeline));

export function dropTimelinesAbove(data: DataDirectory, current: number): void {
  for (const timeline of timelinesIn(data)) if (timeline > current) rmSync(data.path(pathOf(timeline)));
}

/** Installs the history of a primary, so that recovery leaves the old timeline where the primary did. */
export function adoptHistory(data: DataDirectory, timeline: number, text: string): void {
  if (timeline === 1) return;
  data.write(pathOf(timeline), text);
  reserveBelow(data, timeline, 1);
}
