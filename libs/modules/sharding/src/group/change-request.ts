import { InvalidOptionError } from '@corral/client';
import { checkOptionNames } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { shardCountOf, shardsOf } from '../keys/shards-of.js';
import type { Pin } from '../model/assignment.js';
import { checkFlag, checkTexts } from '../model/check-values.js';
import { checkProducts, shardSpaceOf } from '../model/define-group.js';
import type { GroupDefinition } from '../model/group.js';
import type { ShardSpace } from '../model/shard-space.js';
import { stateModelOf } from '../plan/claims.js';
import type { GroupState, OperatorSettings } from '../protocol/group-state.js';
import { stuckHoldingsIn } from '../protocol/ownerships.js';
import { type Merge, mergeRanges, type Split, splitRange } from './key-ranges.js';

/** Changes to a group. Omitted fields stay unchanged. */
export interface ChangeRequest {
  /** Workers to drain, until they are named in `with`. */
  readonly without?: string | readonly string[];
  /** Drained workers to enable again. */
  readonly with?: string | readonly string[];
  /**
   * The new shards. For a hashed group, give the new number of shards, which moves most keys to another shard. For a named group, give all
   * names; the shards that remain stay where they are.
   */
  readonly shards?: number | readonly string[];
  /** Pins a shard to a worker, overriding the strategy. */
  readonly pin?: Pin;
  /** Returns a shard to the strategy. A shard's name removes all of its pins, and a `Pin` removes only that one. */
  readonly unpin?: string | Pin;
  /** Divides a range of keys. */
  readonly split?: Split;
  /** Merges two adjacent key ranges. */
  readonly merge?: Merge;
  readonly isPaused?: boolean;
  /** Stops waiting for the workers that are away now, so that their shards move at once. A worker that returns gets shards as usual. */
  readonly reassign?: boolean;
}

const REQUEST: OptionNames<ChangeRequest> = {
  without: true,
  with: true,
  shards: true,
  pin: true,
  unpin: true,
  split: true,
  merge: true,
  isPaused: true,
  reassign: true,
};
const PIN: OptionNames<Pin> = { shard: true, worker: true, role: true };

/** What operators decide about. */
export type Decided = Pick<GroupState, 'group' | 'settings'>;

/** The group as it is to be. What does not change is the same object. @throws InvalidOptionError */
export function changedBy(state: GroupState, request: ChangeRequest): Decided {
  checkOptionNames(request, REQUEST);
  const { group, settings } = state;
  const { isPaused, pin, reassign, unpin, without } = request;
  checkFlag('isPaused', isPaused);
  checkFlag('reassign', reassign);
  for (const id of listed('without', without)) checkWorker('without', state, id);
  if (pin !== undefined) checkPin(pin, state);
  if (typeof unpin === 'string' && !settings.pins.some(({ shard }) => shard === unpin))
    checkShard('unpin', group, unpin);
  if (typeof unpin === 'number') checkShard('unpin', group, unpin);
  const nextGroup = changedGroup(group, request);
  const changed = { group: nextGroup, settings: changedSettings(state, request, nextGroup) };
  if (reassign === true && changed.settings.isPaused)
    throw new InvalidOptionError('reassign', 'cannot move shards while the group is paused; resume it first');
  // New shards have no workers before there is a plan, and a worker that restarts would leave its former ones.
  if (changed.group !== group && changed.settings.isPaused) {
    const option = (['shards', 'split', 'merge'] as const).find((name) => request[name] !== undefined)!;
    throw new InvalidOptionError(option, 'cannot change while the group is paused; resume it first');
  }
  return changed;
}

/** A wrong name would have no effect, and the operator would not hear of it. */
function checkWorker(option: string, { record, workers }: GroupState, id: string): void {
  if (workers.has(id) || record.roster.some((worker) => worker.id === id)) return;
  const known = [...new Set([...workers.keys(), ...record.roster.map((worker) => worker.id)])].sort();
  const choice = known.length === 0 ? 'which has none yet' : `such as ${known.slice(0, 5).join(', ')}`;
  throw new InvalidOptionError(option, `must be a worker of the group, ${choice}, not ${String(id)}`);
}

function checkPin(pin: Pin, state: GroupState): void {
  const { role, shard, worker } = checkOptionNames(pin, PIN);
  checkWorker('pin.worker', state, worker);
  checkShard('pin.shard', state.group, shard);
  const roles = stateModelOf(state.group).roles.map(({ name }) => name);
  if (role === undefined || roles.includes(role)) return;
  throw new InvalidOptionError('pin.role', `must be ${roles.join(' or ')}, not ${String(role)}`);
}

function checkShard(option: string, { shards }: GroupDefinition, shard: string): void {
  if (shardsOf(shards).includes(shard)) return;
  if (typeof shard === 'number') throw new InvalidOptionError(option, `must be a string: '${String(shard)}'`);
  throw new InvalidOptionError(option, `must be a shard of the group, not ${String(shard)}`);
}

/** What another division into shards has to be. */
const SHARDS_OF: Readonly<Record<ShardSpace['kind'], string>> = {
  hashed: 'must be a number, as the group spreads its keys by their hash',
  named: 'must be a list of all names, as the shards of the group have names',
  ranges: 'cannot change at once, as the shards are ranges of keys: split or merge them',
};

function changedGroup(group: GroupDefinition, { merge, shards: wanted, split }: ChangeRequest): GroupDefinition {
  let { shards } = group;
  if (wanted !== undefined) {
    const next = shardSpaceOf(wanted);
    if (next.kind !== shards.kind) throw new InvalidOptionError('shards', SHARDS_OF[shards.kind]);
    shards = next;
  }
  if (split !== undefined) shards = splitRange(shards, split);
  if (merge !== undefined) shards = mergeRanges(shards, merge);
  if (shardCountOf(shards) > shardCountOf(group.shards)) checkProducts({ ...group, shards }, 'shards');
  return shards === group.shards ? group : { ...group, shards };
}

function changedSettings(state: GroupState, request: ChangeRequest, { shards }: GroupDefinition): OperatorSettings {
  const { record, settings } = state;
  const { isPaused = settings.isPaused, pin, unpin } = request;
  const [without, back] = [listed('without', request.without), listed('with', request.with)];
  const draining = [...new Set([...settings.draining, ...without])].filter((id) => !back.includes(id)).sort();
  let pins = settings.pins;
  if (typeof unpin === 'string') pins = pins.filter(({ shard }) => shard !== unpin);
  else if (unpin !== undefined)
    pins = pins.filter(({ shard, worker }) => shard !== unpin.shard || worker !== unpin.worker);
  if (pin !== undefined) {
    pins = [...pins.filter((old) => !excludes(pin, old)), pin];
  }
  const abandoned =
    request.reassign === true
      ? record.roster.flatMap(({ awaySinceMs, id }) => (awaySinceMs === undefined ? [] : { id, awaySinceMs }))
      : settings.abandoned;
  const revoked = request.reassign === true ? stuckHoldingsIn(state) : (settings.revoked ?? []);
  const changed = {
    isPaused,
    draining,
    pins: inheritedPins(pins, shards),
    ...(settings.drainingHosts && { drainingHosts: settings.drainingHosts }),
    ...(abandoned && { abandoned }),
    ...(revoked.length > 0 && { revoked }),
  };
  return JSON.stringify(changed) === JSON.stringify(settings) ? settings : changed;
}

function listed(option: string, ids: string | readonly string[] = []): readonly string[] {
  const list = typeof ids === 'string' ? [ids] : ids;
  checkTexts(option, list);
  return list;
}

/** The pins after another division into shards. Ranges have those of the ranges that they came from; the pins of other shards end with them. */
function inheritedPins(pins: readonly Pin[], space: ShardSpace): readonly Pin[] {
  const shards = new Set(shardsOf(space));
  const ranges = space.kind === 'ranges' ? space.ranges : [];
  const inherited: Pin[] = [];
  for (const pin of pins) {
    const heirs = shards.has(pin.shard)
      ? [pin]
      : ranges.flatMap(({ parents, shard }) => (parents?.includes(pin.shard) === true ? [{ ...pin, shard }] : []));
    // Two ranges that are joined may have pins that contradict each other.
    inherited.push(...heirs.filter((heir) => !inherited.some((other) => excludes(other, heir))));
  }
  return inherited;
}

/** A worker has one role for a shard, and a pinned role goes to one worker. */
const excludes = (pin: Pin, other: Pin): boolean =>
  pin.shard === other.shard && (pin.worker === other.worker || pin.role === other.role);
