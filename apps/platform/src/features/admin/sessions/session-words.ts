/** This file parses the sessions in Apache ZooKeeper's answers to `cons`, `dump` and `wchp`. */

import type { ConnectionView, SessionView } from '../responses.js';

const CONNECTION = /^ ?\/(.+)\[\d+\]\((.*)\)$/;

/** Parses the answer to `cons` into the connections of a member, keyed by session id. */
export function readConnections(text: string, member: string): ReadonlyMap<string, ConnectionView> {
  const connections = new Map<string, ConnectionView>();
  for (const line of text.split('\n')) {
    const [, address = '', fields = ''] = CONNECTION.exec(line) ?? [];
    const values = new Map(fields.split(',').map((field) => field.split('=') as [string, string]));
    const id = values.get('sid');
    if (id === undefined) continue;
    const number = (name: string): number => Number(values.get(name) ?? 0);
    connections.set(id, {
      member,
      address,
      connectedAtMs: number('est'),
      requestCount: number('recved'),
      outstandingRequests: number('queued'),
      latencyMsAvg: number('avglat'),
      latencyMsMax: number('maxlat'),
    });
  }
  return connections;
}

const EPHEMERALS_MAX = 20;

/** Parses the answer to `dump` into all sessions of the ensemble, with their ephemeral znodes. Only followers report the timeouts. */
export function readDump(text: string): readonly SessionView[] {
  const [sessions = '', ephemerals = ''] = text.split(/^ephemeral nodes dump:$/im);
  const timeouts = new Map<string, number>();
  for (const [, id = '', timeoutMs] of sessions.matchAll(/^\s*(0x[0-9a-f]+)(?:\s+(\d+)ms)?$/gm)) {
    timeouts.set(id, Number(timeoutMs ?? 0));
  }
  const owned = new Map<string, string[]>();
  let owner: string[] = [];
  for (const line of ephemerals.split('\n')) {
    const id = /^(0x[0-9a-f]+):$/.exec(line)?.[1];
    if (id !== undefined) owned.set(id, (owner = []));
    else if (line.startsWith('\t/')) owner.push(line.slice(1));
  }
  return [...timeouts].map(([id, timeoutMs]) => {
    const paths = owned.get(id) ?? [];
    return { id, timeoutMs, ephemeralCount: paths.length, ephemerals: paths.slice(0, EPHEMERALS_MAX) };
  });
}

const WATCHERS_MAX = 20;

/** Parses the answer to `wchp` into the sessions that watch a path. */
export function readWatchersOf(text: string, path: string): { readonly total: number; readonly sessions: string[] } {
  const lines = text.split('\n');
  const first = lines.indexOf(path) + 1;
  const end = lines.findIndex((line, i) => i >= first && !line.startsWith('\t'));
  const sessions = first === 0 ? [] : lines.slice(first, end < 0 ? undefined : end).map((line) => line.trim());
  return { total: sessions.length, sessions: sessions.slice(0, WATCHERS_MAX) };
}
