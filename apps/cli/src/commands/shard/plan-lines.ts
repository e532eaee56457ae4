import type { PlanView } from '@corral/api';
import type { ChangeGroupDto } from '@corral/api/internal';
import type { Plan, Replica } from '@corral/sharding';
import { tableOf } from '../../table.js';

/** A plan as an operator reads it: the moves, the loads, and the command that applies it. */
export function planLines(group: string, { names, without = [], ...change }: ChangeGroupDto, plan: PlanView): string[] {
  const { hash, loads, maintenance, moves, shortages } = plan;
  const shards = names ?? change.shards;
  const options = [
    ...without.map((id) => ` --without ${id}`),
    shards === undefined ? '' : ` --shards ${quoted([shards].flat().join())}`,
  ];
  return [
    ...(moves.length === 0 ? [] : [...tableOf([['shard', 'from', 'to'], ...moves.map(rowOfMove)]), '']),
    ...tableOf([['worker', 'load', 'then', 'share'], ...loads.map(rowOfLoad)]),
    '',
    ...(maintenance === undefined
      ? []
      : [`maintenance: ${maintenance.lostWorkers.length} workers are lost, and keep their shards for now`]),
    ...(shortages.length === 0 ? [] : [`${shortages.length} shards have too few replicas`]),
    `${moves.length} moves; to apply: corral shard apply ${group} ${hash}${options.join('')}`,
  ];
}

/** As a shell takes it. */
const quoted = (text: string): string =>
  /^[\w.,-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;

const rowOfMove = ({ from, shard, to }: Plan['moves'][number]): string[] => [shard, nameOf(from), nameOf(to)];

const rowOfLoad = ({ after, before, share, worker }: Plan['loads'][number]): string[] => [
  worker,
  ...[before, after, share].map((load) => String(Math.round(load * 10) / 10)),
];

function nameOf(replica: Replica | undefined): string {
  if (replica === undefined) return '-';
  return replica.role === 'online' ? replica.worker : `${replica.worker} ${replica.role}`;
}
