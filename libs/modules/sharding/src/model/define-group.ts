import { InvalidOptionError } from '@corral/client';
import { checkOptionNames, checkWhole } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { compareKeys } from '../keys/key-index.js';
import { shardCountOf, shardsOf } from '../keys/shards-of.js';
import { nextRoleIn } from '../schedule/role-graph.js';
import { checkAmounts, checkTexts } from './check-values.js';
import type { Amounts, GroupDefinition, HandoffLimits, Strategy } from './group.js';
import type { ShardSpace } from './shard-space.js';
import { OFFLINE, STATE_MODELS, type StateModel, type StateModelName } from './state-model.js';

/** A group has no more shards than this. */
export const SHARDS_MAX = 100_000;
/** Shards times replicas, and shards times the dimensions of needs: time and memory of a plan grow with these products. */
const PRODUCT_MAX = 1_000_000;

const STRATEGIES: readonly Strategy[] = ['even', 'rendezvous', 'bounded-hash'];

/**
 * The options of a shard group. Replicas go to different zones where possible. `needs` and `shardNeeds` say what a replica uses of a
 * worker's `capacities`, such as `{ memoryMb: 512 }`. Only workers with all `tags` get shards. `loadTolerance` is the allowed deviation
 * from a worker's share. Workers count for `lostWorkersMax` if they vanish within 10 s.
 */
export interface GroupOptions {
  /**
   * How keys are divided into shards. Give a number of shards, over which keys are spread by their hash, or a list of names, or key ranges.
   * Ranges are given by the first key of each range but the lowest: `{ splitAt: ['g', 'n'] }`.
   */
  readonly shards: number | readonly string[] | { readonly splitAt: readonly string[] };
  /** The number of replicas of each shard, including the leader. Default: 1. */
  readonly replicas?: number;
  /** The roles that replicas can have. Default: `OnlineOffline` with one replica, and `LeaderStandby` with more. */
  readonly stateModel?: StateModelName | StateModel;
  /** How shards are assigned to workers. Default: `even`. */
  readonly strategy?: Strategy;
  readonly tags?: readonly string[];
  readonly needs?: Amounts;
  readonly shardNeeds?: Readonly<Record<string, Amounts>>;
  /** The fraction by which a worker's load may deviate from its share before shards move. Default: 0.1. */
  readonly loadTolerance?: number;
  /** How long a disconnected worker keeps its shards; 0 by default. Meanwhile no other worker serves those that have one replica. */
  readonly patienceMs?: number;
  /**
   * The fraction of all workers that may vanish at once. If more do, and at least three, their shards wait 30 s or `patienceMs`,
   * whichever is longer. With 1, moves are never suspended. Default: 0.5.
   */
  readonly lostWorkersMax?: number;
  /** The limits on concurrent hand-offs. Default: 100 in total, 10 per worker and 100 per zone. */
  readonly handoffs?: Partial<HandoffLimits>;
}

const OPTIONS: OptionNames<GroupOptions> = {
  shards: true,
  replicas: true,
  stateModel: true,
  strategy: true,
  tags: true,
  needs: true,
  shardNeeds: true,
  loadTolerance: true,
  patienceMs: true,
  lostWorkersMax: true,
  handoffs: true,
};
const HANDOFFS: OptionNames<HandoffLimits> = { total: true, perWorker: true, perZone: true };

/** Validates the options of a group, and applies the defaults. @throws InvalidOptionError */
export function defineGroup(options = {} as GroupOptions): GroupDefinition {
  const {
    handoffs = {},
    needs = {},
    shardNeeds = {},
    strategy = 'even',
    tags = [],
  } = checkOptionNames(options, OPTIONS);
  checkOptionNames(handoffs, HANDOFFS);
  const replicas = checkWhole('replicas', options.replicas ?? 1, 1);
  const { stateModel = replicas === 1 ? 'OnlineOffline' : 'LeaderStandby' } = options;
  if (!STRATEGIES.includes(strategy)) {
    throw new InvalidOptionError('strategy', `must be ${STRATEGIES.join(', ')}, not ${String(strategy)}`);
  }
  checkStateModel(stateModel, replicas);
  checkTexts('tags', tags);
  checkAmounts('needs', needs);
  const shards = shardSpaceOf(options.shards);
  checkShardNeeds(shardNeeds, shards);
  return {
    shards,
    replicas,
    stateModel,
    strategy,
    tags,
    needs,
    shardNeeds,
    loadTolerance: part('loadTolerance', options.loadTolerance ?? 0.1),
    patienceMs: checkWhole('patienceMs', options.patienceMs ?? 0, 0),
    lostWorkersMax: part('lostWorkersMax', options.lostWorkersMax ?? 0.5),
    handoffs: {
      total: checkWhole('handoffs.total', handoffs.total ?? 100, 1),
      perWorker: checkWhole('handoffs.perWorker', handoffs.perWorker ?? 10, 1),
      perZone: checkWhole('handoffs.perZone', handoffs.perZone ?? 100, 1),
    },
  };
}

/** Stored groups are not checked: one that exceeds these limits stays usable. @throws InvalidOptionError */
export function checkProducts(
  { shards, replicas, needs, shardNeeds }: Pick<GroupDefinition, 'shards' | 'replicas' | 'needs' | 'shardNeeds'>,
  option: string,
): void {
  const count = shardCountOf(shards);
  if (count * replicas > PRODUCT_MAX) {
    throw new InvalidOptionError(
      option,
      `must make at most ${PRODUCT_MAX} replicas in all, not ${count} shards × ${replicas}`,
    );
  }
  const dimensions = new Set([needs, ...Object.values(shardNeeds)].flatMap((amounts) => Object.keys(amounts))).size;
  if (count * dimensions > PRODUCT_MAX) {
    throw new InvalidOptionError(
      'needs',
      `must make at most ${PRODUCT_MAX} amounts in all, not ${count} shards × ${dimensions} dimensions`,
    );
  }
}

/** @throws InvalidOptionError */
export function shardSpaceOf(shards: GroupOptions['shards']): ShardSpace {
  if (typeof shards === 'number') return { kind: 'hashed', count: checkWhole('shards', shards, 1, SHARDS_MAX) };
  const { splitAt } = Object(shards) as { readonly splitAt?: unknown };
  const isNamed = splitAt === undefined;
  const given = isNamed ? shards : splitAt;
  if (!Array.isArray(given)) {
    throw new InvalidOptionError('shards', "must be a number, a list of names or { splitAt: ['g', 'n'] }");
  }
  const list = (isNamed ? given : ['', ...(given as unknown[])]) as readonly string[];
  const option = isNamed ? 'shards' : 'shards.splitAt';
  if (list.length < 1 || list.length > SHARDS_MAX) {
    throw new InvalidOptionError(option, `must make 1 to ${SHARDS_MAX} shards, not ${list.length}`);
  }
  const seen = new Set<string>();
  const invalid = list.find((text) => {
    const isText = typeof text === 'string' && !seen.has(text) && !(isNamed && !isName(text));
    seen.add(text);
    return !isText;
  });
  if (invalid !== undefined) {
    throw new InvalidOptionError(option, `must be different texts that can be read, not ${JSON.stringify(invalid)}`);
  }
  if (isNamed) return { kind: 'named', names: list };
  const ranges = [...list].sort(compareKeys).map((from, number) => ({ shard: String(number), from }));
  return { kind: 'ranges', ranges, nextNumber: ranges.length };
}

/** Control characters would be invisible in logs and lists. */
const isName = (text: string): boolean => /^\P{Cc}+$/u.test(text);

function checkStateModel(model: StateModelName | StateModel, replicas: number): void {
  if (typeof model === 'string') {
    if (Object.hasOwn(STATE_MODELS, model)) return;
    const names = Object.keys(STATE_MODELS).join(', ');
    throw new InvalidOptionError('stateModel', `must be ${names} or a graph of roles, not ${String(model)}`);
  }
  const fault = stateModelFault(model, replicas);
  if (fault !== undefined) throw new InvalidOptionError('stateModel', fault);
}

/** @throws InvalidOptionError */
function checkShardNeeds(shardNeeds: GroupDefinition['shardNeeds'], space: ShardSpace): void {
  const named = Object.entries(shardNeeds);
  if (named.length === 0) return;
  const shards = new Set(shardsOf(space));
  for (const [shard, amounts] of named) {
    if (!shards.has(shard)) throw new InvalidOptionError('shardNeeds', `must name shards of the group, not ${shard}`);
    checkAmounts(`shardNeeds.${shard}`, amounts);
  }
}

function part(option: string, value: number): number {
  if (value > 0 && value <= 1) return value;
  throw new InvalidOptionError(option, `must be above 0 and at most 1, not ${String(value)}`);
}

/** What is wrong with a state model, for groups with so many replicas. */
function stateModelFault(model: StateModel, replicas: number): string | undefined {
  if (![model.roles, model.transitions].every(Array.isArray)) {
    return "must be a graph such as { roles: [{ name: 'on' }], transitions: [['offline', 'on'], ['on', 'offline']] }";
  }
  const { roles, transitions } = model;
  const names = roles.map(({ name }) => name);
  if (names.length === 0) return 'must have a role';
  if (new Set([OFFLINE, ...names]).size <= names.length) return `must have different roles, none of them ${OFFLINE}`;
  const known = new Set([OFFLINE, ...names]);
  const unknown = transitions.flat().find((role) => !known.has(role));
  if (unknown !== undefined) return `has a transition with the unknown role ${unknown}`;
  let room = 0;
  for (const { limit = 'replicas', name } of roles) {
    if (limit !== 'replicas' && !(Number.isSafeInteger(limit) && limit > 0)) {
      return `must give ${name} a limit from 1 on, or "replicas", not ${String(limit)}`;
    }
    room += limit === 'replicas' ? replicas : limit;
  }
  if (room < replicas) return `has roles for ${room} of ${replicas} replicas`;
  return wayFault({ roles, transitions });
}

/** A worker on its way to a role must never wait in one that others wait for. */
function wayFault(model: StateModel): string | undefined {
  const nextRole = nextRoleIn(model);
  const limited = new Set(model.roles.filter(({ limit }) => limit !== undefined).map(({ name }) => name));
  for (const { name } of model.roles) {
    for (const [from, to] of [
      [OFFLINE, name],
      [name, OFFLINE],
    ] as const) {
      // prettier-ignore
      let role: string | undefined = from;
      while (role !== to) {
        role = nextRole(role, to);
        if (role === undefined) return `has no way from ${from} to ${to}`;
        if (role !== to && limited.has(role))
          return `must not limit ${role}, which is on the way from ${from} to ${to}`;
      }
    }
  }
  return undefined;
}
