import { CallTimeoutError, type Client, InvalidOptionError, isConnected } from '@corral/client';
import {
  type ChangeRequest,
  type Plan,
  PlanOutdatedError,
  ShardGroup,
  ShardMap,
  type ShardOwner,
  UnknownGroupError,
} from '@corral/sharding';
import { deleteGroup, GroupInUseError, isSameKeys } from '@corral/sharding/internal';
import { invalidField, ProblemError } from '../contract/problem.js';
import { type ChangeGroupDto, MOVE_MS_DEFAULT } from '../contract/sharding/change-group.js';
import type { KeyOwner, OwnerView, PlanView } from '../contract/sharding/responses.js';
import { SHARDING, type ShardingApi, type ShardingOperations } from '../contract/sharding/sharding.js';
import { type Actor, type DirectCall, DirectCalls, type DirectParts, type Implementation } from './calls.js';
import { namesBelow } from './names-below.js';

export function shardingOperations({ client, journal }: DirectParts): Implementation<ShardingOperations> {
  const record = (name: string, { actor }: DirectCall, text: string): void =>
    journal.record({ kind: 'shard-group', name, text }, actor.name);
  /** What the library rejects is a field of the request. */
  const ask = async <T>(
    group: string,
    fields: Record<string, string>,
    use: (it: ShardGroup) => Promise<T>,
  ): Promise<T> => {
    try {
      return await use(new ShardGroup(client, group));
    } catch (error) {
      throw error instanceof InvalidOptionError
        ? invalidField(fields[error.option] ?? error.option, error.problem, error)
        : error;
    }
  };
  return {
    list: async (_request, { signal }) => ({ groups: await namesBelow(client, '/sharding', signal) }),
    status: ({ group }, { signal }) => new ShardGroup(client, group).status({ signal }),
    create: async ({ group, names, shards, splitAt, ...options }, call) => {
      const [space, ...others] = [names, splitAt && { splitAt }, shards].filter((each) => each !== undefined);
      if (space === undefined || others.length > 0)
        throw invalidField('shards', 'must stand alone: give one of shards, names and splitAt');
      const created = await ask(group, fieldsWith(names), (it) =>
        it.create({ ...options, shards: space }, { signal: call.signal }),
      );
      if (created) record(group, call, 'created the group');
      return { created };
    },
    delete: async ({ group }, call) => {
      await deleteGroup(client, group, { signal: call.signal });
      record(group, call, 'deleted the group');
    },
    plan: async ({ group, ...change }, { signal }) =>
      viewOf(await ask(group, fieldsWith(change.names), (it) => it.plan(requestOf(change), { signal }))),
    apply: async ({ group, hash, ...change }, call) => {
      const plan = await ask(group, fieldsWith(change.names), (it) => apply(it, hash, requestOf(change), call.signal));
      record(group, call, changeInWords(change));
      return viewOf(plan);
    },
    move: async ({ group, timeoutMs = MOVE_MS_DEFAULT, ...pin }, call) => {
      try {
        await ask(group, PIN_FIELDS, (it) => it.move(pin, { signal: call.signal, timeoutMs }));
      } catch (error) {
        if (!(error instanceof CallTimeoutError) || !isConnected(client.state)) throw error;
        const detail = `${pin.worker} has not got shard ${pin.shard} within ${timeoutMs} ms: it cannot have it, or no worker is there`;
        throw new ProblemError('conflict', detail, { cause: error });
      }
      record(group, call, `moved shard ${pin.shard} to ${pin.worker}`);
    },
    findOwner: ({ group, key }, { signal }) => findOwner(client, group, key, signal),
  };
}

export function directSharding(parts: DirectParts, actor: Actor): ShardingApi {
  return new DirectCalls(parts.client, actor, shardingProblem).operations(SHARDING, shardingOperations(parts));
}

/** Without a hash, any plan that the change leads to is applied. */
async function apply(
  group: ShardGroup,
  hash: string | undefined,
  change: ChangeRequest,
  signal: AbortSignal | undefined,
): Promise<Plan> {
  for (let plan = await group.plan(change, { signal }); ;) {
    try {
      await group.apply(hash ?? plan.hash, change, { signal });
      return plan;
    } catch (error) {
      if (hash !== undefined || !(error instanceof PlanOutdatedError)) throw error;
      ({ plan } = error);
    }
  }
}

async function findOwner(
  client: Client,
  group: string,
  key: string,
  signal: AbortSignal | undefined,
): Promise<KeyOwner> {
  // A map would wait for a missing group.
  await new ShardGroup(client, group).status({ signal });
  const map = new ShardMap(client, group);
  try {
    await map.ready({ signal });
    return keyOwnerIn(map, group, key, map.shardOf(key));
  } finally {
    map.close();
  }
}

/** `shard` is the one that the definition of the group has for the key. @throws ProblemError not-found */
export function keyOwnerIn(map: ShardMap, group: string, key: string, shard: string | undefined): KeyOwner {
  if (shard === undefined)
    throw new ProblemError('not-found', `no shard of group ${group} has the key ${key}`, {
      members: { reason: 'no-shard' },
    });
  const first = map.ownerOf(key);
  if (first === undefined) return { key, shard, owners: [] };
  const owners = map.ownersOf(first.shard).filter(({ keys }) => isSameKeys(keys, first.keys));
  return { key, shard: first.shard, owners: owners.map(ownerViewOf) };
}

export const ownerViewOf = ({ epoch, instance, role }: ShardOwner): OwnerView => ({ instance, role, epoch });

function requestOf({ names, ...change }: ChangeGroupDto): ChangeRequest {
  if (names === undefined) return change;
  if (change.shards !== undefined) throw invalidField('names', 'must stand alone: give shards or names');
  return { ...change, shards: names };
}

/** The library has one option for a number of shards, their names and where ranges are split. */
const fieldsWith = (names: readonly string[] | undefined): Record<string, string> => ({
  'shards.splitAt': 'splitAt',
  ...(names && { shards: 'names' }),
});
const PIN_FIELDS = { 'pin.shard': 'shard', 'pin.worker': 'worker', 'pin.role': 'role' };

/** Workers follow their assignment, and programs that route follow the owners. */
const viewOf = ({ assignment: _, ...plan }: Plan): PlanView => plan;

export function shardingProblem(error: unknown): ProblemError | undefined {
  if (error instanceof UnknownGroupError) return new ProblemError('not-found', error.message, { cause: error });
  const isConflict = error instanceof PlanOutdatedError || error instanceof GroupInUseError;
  return isConflict ? new ProblemError('conflict', error.message, { cause: error }) : undefined;
}

const PARTS_MAX = 4;

/** A change of a group for the journal: `drained worker w2, paused the group`. */
export function changeInWords(change: ChangeGroupDto): string {
  const { isPaused, merge, names, pin, shards = names?.length, split, unpin } = change;
  const parts = [
    ...(change.without ?? []).map((worker) => `drained worker ${worker}`),
    ...(change.with ?? []).map((worker) => `undrained worker ${worker}`),
    shards !== undefined && `set the number of shards to ${shards}`,
    pin !== undefined && `pinned shard ${pin.shard} to ${pin.worker}`,
    unpin !== undefined && `unpinned shard ${unpin}`,
    split !== undefined && `split shard ${split.shard}`,
    merge !== undefined && `merged shards ${merge[0]} and ${merge[1]}`,
    isPaused !== undefined && `${isPaused ? 'paused' : 'resumed'} the group`,
    change.reassign === true && 'reassigned the shards of lost workers',
  ].filter((part) => part !== false);
  if (parts.length === 0) return 'applied an empty change';
  // All entries of the journal share one znode.
  return parts.length > PARTS_MAX
    ? `${parts.slice(0, PARTS_MAX).join(', ')} and ${parts.length - PARTS_MAX} more`
    : parts.join(', ');
}
