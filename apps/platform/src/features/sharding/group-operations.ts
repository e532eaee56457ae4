import type { PlanView } from '@corral/api';
import { CallTimeoutError, type Client, InvalidOptionError, isConnected } from '@corral/client';
import { type ChangeRequest, type GroupStatus, type Plan, PlanOutdatedError, ShardGroup } from '@corral/sharding';
import { invalidField, ProblemError } from '../../core/errors/problem.js';
import type { ApplyDto, ChangeGroupDto, MoveDto } from './dto/change-group.dto.js';
import type { CreateGroupDto } from './dto/create-group.dto.js';

const MOVE_MS_DEFAULT = 10_000;

/** Translates requests into calls of `ShardGroup`. It also runs in worker threads, so it does not use Nest. */
export class GroupOperations {
  constructor(private readonly client: Client) {}

  /** Says whether the group was created; one that exists stays as it is. @throws ProblemError */
  create(group: string, { names, shards, splitAt, ...options }: CreateGroupDto, signal: AbortSignal): Promise<boolean> {
    const spaces = [names, splitAt && { splitAt }, shards].filter((space) => space !== undefined);
    const [space] = spaces;
    if (space === undefined || spaces.length > 1) {
      throw invalidField('shards', 'must stand alone: give one of shards, names and splitAt');
    }
    return this.#ask(group, (it) => it.create({ ...options, shards: space }, { signal }), fieldWith(names));
  }

  /** @throws UnknownGroupError */
  status(group: string, _input: undefined, signal: AbortSignal): Promise<GroupStatus> {
    return this.#ask(group, (it) => it.status({ signal }));
  }

  async unservedCount(group: string, _input: undefined, signal: AbortSignal): Promise<number> {
    return (await this.status(group, undefined, signal)).unserved.length;
  }

  /** What a change would do. @throws UnknownGroupError, ProblemError */
  async plan(group: string, change: ChangeGroupDto, signal: AbortSignal): Promise<PlanView> {
    return viewOf(await this.#ask(group, (it) => it.plan(requestOf(change), { signal }), fieldWith(change.names)));
  }

  /** Makes a change; with a hash, only if it leads to the plan with that hash. @throws UnknownGroupError, PlanOutdatedError, ProblemError */
  apply(group: string, { hash, ...input }: ApplyDto, signal: AbortSignal): Promise<PlanView> {
    const change = requestOf(input);
    const ask = async (it: ShardGroup): Promise<PlanView> => {
      for (let plan = await it.plan(change, { signal }); ;) {
        try {
          await it.apply(hash ?? plan.hash, change, { signal });
          return viewOf(plan);
        } catch (error) {
          if (hash !== undefined || !(error instanceof PlanOutdatedError)) throw error;
          ({ plan } = error);
        }
      }
    };
    return this.#ask(group, ask, fieldWith(input.names));
  }

  /** Resolves when the controller has assigned the shard. @throws UnknownGroupError, ProblemError */
  async move(group: string, input: MoveDto, signal: AbortSignal): Promise<void> {
    const { timeoutMs = MOVE_MS_DEFAULT, ...pin } = input;
    try {
      // The request has the fields of the pin itself.
      const fieldOf = (option: string): string => option.replace(/^pin\./u, '');
      await this.#ask(group, (it) => it.move(pin, { signal, timeoutMs }), fieldOf);
    } catch (error) {
      if (!(error instanceof CallTimeoutError) || !isConnected(this.client.state)) throw error;
      const detail = `${pin.worker} has not got shard ${pin.shard} within ${timeoutMs} ms: it cannot have it, or no worker is there`;
      throw new ProblemError('conflict', detail, { cause: error });
    }
  }

  /** What the library rejects is a field of the request. */
  async #ask<T>(
    group: string,
    use: (it: ShardGroup) => Promise<T>,
    fieldOf = (option: string): string => option,
  ): Promise<T> {
    try {
      return await use(new ShardGroup(this.client, group));
    } catch (error) {
      if (!(error instanceof InvalidOptionError)) throw error;
      const { message, option } = error;
      throw invalidField(fieldOf(option), message.slice(option.length + 2));
    }
  }
}

function requestOf({ names, ...change }: ChangeGroupDto): ChangeRequest {
  if (names === undefined) return change;
  if (change.shards !== undefined) throw invalidField('names', 'must stand alone: give shards or names');
  return { ...change, shards: names };
}

/** The library has one option for a number of shards, their names and where ranges are split. */
const fieldWith =
  (names: readonly string[] | undefined) =>
  (option: string): string => {
    if (option === 'shards' && names !== undefined) return 'names';
    return option === 'shards.splitAt' ? 'splitAt' : option;
  };

/** Workers follow their assignment, and programs that route follow the owners. */
const viewOf = ({ assignment: _, ...plan }: Plan): PlanView => plan;
