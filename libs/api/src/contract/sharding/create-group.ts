import {
  AmountsField,
  ChoiceField,
  IntegerField,
  MustBe,
  NumberField,
  ObjectField,
  PartField,
  TextsField,
} from '../input/fields.js';
import { DIMENSIONS_MAX, KEY_LENGTH_MAX, SHARD_NAME, SHARD_NAMES, SHARDS_MAX } from './limits.js';

const COUNT = { optional: true, min: 1, max: Number.MAX_SAFE_INTEGER };

/** How many hand-offs may be under way at once. */
export class HandoffsDto {
  @IntegerField({ description: 'In the whole group. Default: 100', ...COUNT })
  readonly total?: number;

  @IntegerField({ description: 'Of one worker. Default: 10', ...COUNT })
  readonly perWorker?: number;

  @IntegerField({ description: 'Of one zone. Default: 100', ...COUNT })
  readonly perZone?: number;
}

/** A new group. */
export class CreateGroupDto {
  @IntegerField({
    description: 'How many shards, over which keys are spread by their hash. Or say names or splitAt',
    when: ({ names, shards, splitAt }) => shards !== undefined || (names === undefined && splitAt === undefined),
    min: 1,
    max: SHARDS_MAX,
    example: 64,
  })
  readonly shards?: number;

  @TextsField({
    description: 'The shards by name; a key is the name of its shard',
    optional: true,
    min: 1,
    max: SHARDS_MAX,
    lengthMax: SHARD_NAME.max,
  })
  readonly names?: readonly string[];

  @TextsField({
    description: 'Shards that are ranges of keys: the first key of each but the lowest one',
    optional: true,
    max: SHARDS_MAX - 1,
    lengthMax: KEY_LENGTH_MAX,
    example: ['g', 'n'],
  })
  readonly splitAt?: readonly string[];

  @IntegerField({ description: 'How many workers have each shard. Default: 1', optional: true, min: 1, max: 100 })
  readonly replicas?: number;

  @ChoiceField({
    description: 'What workers are for a shard; OnlineOffline with one replica, else LeaderStandby',
    optional: true,
    choices: ['OnlineOffline', 'LeaderStandby', 'MasterSlave'],
  })
  readonly stateModel?: 'OnlineOffline' | 'LeaderStandby' | 'MasterSlave';

  @ChoiceField({
    description: 'How shards are divided. Default: even',
    optional: true,
    choices: ['even', 'rendezvous', 'bounded-hash'],
  })
  readonly strategy?: 'even' | 'rendezvous' | 'bounded-hash';

  @TextsField({ description: 'Only workers with all of these have shards', optional: true, ...SHARD_NAMES })
  readonly tags?: readonly string[];

  @AmountsField({
    description: 'What a replica takes of the capacities of its worker',
    optional: true,
    entriesMax: DIMENSIONS_MAX,
    example: { memoryMb: 512 },
  })
  readonly needs?: Readonly<Record<string, number>>;

  @MustBe((value) => Object.keys(value as object).length <= SHARDS_MAX, `must name at most ${SHARDS_MAX} shards`)
  @ObjectField({
    description: 'The same for single shards, by their names',
    optional: true,
    example: { 7: { memoryMb: 2048 } },
  })
  readonly shardNeeds?: Readonly<Record<string, Readonly<Record<string, number>>>>;

  @NumberField({
    description: 'The part of its share by which the load of a worker may differ from it. Default: 0.1',
    optional: true,
    min: 0.001,
    max: 1,
  })
  readonly loadTolerance?: number;

  @IntegerField({
    description: 'How long a worker that is away keeps its shards. Default: 0',
    optional: true,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    example: 30_000,
  })
  readonly patienceMs?: number;

  @NumberField({
    description: 'When a larger part of all workers vanishes at once, nothing moves. Default: 0.5',
    optional: true,
    min: 0.001,
    max: 1,
  })
  readonly lostWorkersMax?: number;

  @PartField(() => HandoffsDto, { description: 'How many shards may be on their way at once', optional: true })
  readonly handoffs?: HandoffsDto;
}
