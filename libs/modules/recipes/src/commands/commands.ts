import {
  type CallOptions,
  type Client,
  ClientClosedError,
  InvalidOptionError,
  MultiError,
  type MultiOperation,
  NodeExistsError,
  NoNodeError,
  ops,
} from '@corral/client';
import {
  CALL_OPTIONS,
  checkFunction,
  checkOptionNames,
  checkPositive,
  SIGNAL_OPTION,
  withinTimeout,
} from '@corral/client/internal';
import { childPath, nodeName } from '@corral/model';
import { encodeRecord, type OptionNames } from '@corral/primitives';
import { randomUUID } from 'node:crypto';
import { checkPlace, pathOfId } from '../check-path.js';
import { isOvertaken } from '../compare-and-set.js';
import { foreignAncestor } from '../contenders/contender.js';
import { Election } from '../election/election.js';
import type { Group } from '../membership/group.js';
import { isSessionTrouble, untilAnswered } from '../session-trouble.js';
import { ZnodeCodec } from '../shared-value/codec.js';
import { watchCache } from '../tree-cache/watch-cache.js';
import { readLatest } from '../update-znode.js';
import { type CommandOutcome, type CommandOutcomes, isSettled, readOutcome } from './outcome.js';
import { type CommandHandler, serveCommands } from './serve-commands.js';

const ATTEMPTS_MAX = 3;
const COMMANDS_MAX = 1000;

export interface CommandsOptions {
  /** How often a member tries a command that fails, or during which its process dies; 3 by default. With 1, no command is begun twice. */
  readonly attemptsMax?: number;
  /** How many commands are kept until they are deleted, 1000 by default. Beyond that, `send` deletes the oldest. */
  readonly commandsMax?: number;
}

export interface SendOptions extends CallOptions {
  /**
   * The id of the command. Sending it again with the same id does nothing, so a process may repeat it after a crash. Default: a random id.
   */
  readonly id?: string;
}

const COMMANDS_OPTIONS: OptionNames<CommandsOptions> = { attemptsMax: true, commandsMax: true };
const SEND_OPTIONS: OptionNames<SendOptions> = { ...CALL_OPTIONS, id: true };

/**
 * Commands to members of a group, and their answers. Both are JSON.
 *
 * ```ts
 * const commands = new Commands<{ reload: string }, number>(client, '/commands/indexers');
 * const id = await commands.send({ reload: 'prices' }, group);
 * const outcomes = await commands.collect(id);
 * ```
 *
 * Limits: at least once, or at most once with `attemptsMax: 1`. Kept until deleted.
 */
export class Commands<Command, Answer = void> {
  readonly path: string;
  readonly #client: Client;
  readonly #attemptsMax: number;
  readonly #commandsMax: number;
  readonly #commandsPath: string;
  readonly #codec = new ZnodeCodec<Command>();

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: CommandsOptions = {}) {
    checkOptionNames(options, COMMANDS_OPTIONS);
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#attemptsMax = checkPositive('attemptsMax', options.attemptsMax ?? ATTEMPTS_MAX);
    this.#commandsMax = checkPositive('commandsMax', options.commandsMax ?? COMMANDS_MAX);
    this.#commandsPath = childPath(path, 'commands');
  }

  /**
   * Sends a command to the present members of a group, or to the members with the given ids. Resolves with the id of the command once it is
   * stored. Disconnected members get the command when they reconnect.
   * @throws InvalidPathError, InvalidValueError, ForeignZnodeError, CallTimeoutError, the signal's reason
   */
  async send(command: Command, to: Group | readonly string[], options: SendOptions = {}): Promise<string> {
    const { id = randomUUID(), ...limits } = checkOptionNames(options, SEND_OPTIONS);
    const path = pathOfId(this.#commandsPath, id);
    return withinTimeout(this.#client.lifetime, `send ${path}`, limits, async (call) => {
      const members = await membersOf(to, call);
      const waiting = encodeRecord({ status: 'waiting', attempt: 0 } satisfies CommandOutcome<Answer>);
      const changes = [
        ops.create(path, this.#codec.encode(path, command), { mode: 'container' }),
        ...members.map((member) => ops.create(pathOfId(path, member), waiting)),
      ];
      await this.#create(changes, call);
      await untilAnswered(() => this.#deleteOldest(call));
      return id;
    });
  }

  /**
   * Waits until every member has answered, or has failed for the last time. Any process can collect, also several times.
   * @throws NoNodeError if there is no such command, or when it is deleted; CallTimeoutError, the signal's reason, ClientClosedError
   */
  async collect(id: string, call: CallOptions = {}): Promise<CommandOutcomes<Answer>> {
    const path = pathOfId(this.#commandsPath, id);
    return withinTimeout(this.#client.lifetime, `collect ${path}`, call, async ({ signal }) => {
      const memberCount = (await readLatest(this.#client, path, { signal }))?.stat.numChildren;
      for await (const outcomes of this.watch(id, { signal })) {
        if (outcomes.size !== memberCount) throw new NoNodeError('collect', path);
        if ([...outcomes.values()].every(isSettled)) return outcomes;
      }
      signal?.throwIfAborted();
      throw new ClientClosedError(`collect ${path}`);
    });
  }

  /**
   * Yields the outcomes of a command now and after each change, across reconnects and sessions. They are empty if there is no such command.
   */
  watch(id: string, call?: Pick<CallOptions, 'signal'>): AsyncIterable<CommandOutcomes<Answer>> {
    const root = pathOfId(this.#commandsPath, id);
    return watchCache(this.#client, root, call, (cache) => {
      const paths = [...cache.paths()].filter((path) => path !== root).sort();
      return new Map(paths.map((path) => [nodeName(path), readOutcome<Answer>(path, cache.get(path)!)]));
    });
  }

  /**
   * Deletes a command with its answers. Members that have not begun the command will not run it. It succeeds even if there is no command
   * with this id.
   */
  async delete(id: string, call?: CallOptions): Promise<void> {
    const path = pathOfId(this.#commandsPath, id);
    for (;;) {
      try {
        const members = await this.#client.children(path, call);
        const paths = [...members.map((member) => childPath(path, member)), path];
        await this.#client.multi(
          paths.map((each) => ops.delete(each)),
          call,
        );
        return;
      } catch (error) {
        if (error instanceof NoNodeError) return;
        // It can be repeated.
        if (!isSessionTrouble(error) && !isOvertaken(error)) throw error;
      }
    }
  }

  /**
   * Handles the commands to one member, one after the other, in the order in which they were sent. The handler's result is the answer; when it throws, the
   * command is tried again. Another process that serves the same member waits until this one has ended.
   * @throws the signal's reason, after the present command; ForeignZnodeError, ClientClosedError
   */
  async serve(
    member: string,
    handler: CommandHandler<Command, Answer>,
    call: Pick<CallOptions, 'signal'> = {},
  ): Promise<never> {
    checkFunction('handler', handler);
    const { signal } = checkOptionNames(call, SIGNAL_OPTION);
    const election = new Election(this.#client, pathOfId(childPath(this.path, 'members'), member));
    const options = {
      path: this.#commandsPath,
      member,
      handler,
      attemptsMax: this.#attemptsMax,
      begun: new Set<string>(),
    };
    return election.run((grant) => serveCommands(this.#client, options, grant), { signal });
  }

  /** Creates the command with the znodes of its members, unless it is there. */
  async #create(changes: readonly MultiOperation[], call: CallOptions): Promise<void> {
    for (;;) {
      try {
        await this.#client.ensurePath(this.#commandsPath, call);
        await this.#client.multi(changes, call);
        return;
      } catch (error) {
        const cause = error instanceof MultiError ? error.cause : error;
        if (cause instanceof NodeExistsError) return;
        // Of the parent, a container, the last command may have gone just now.
        if (!isSessionTrouble(error) && !(cause instanceof NoNodeError)) throw foreignAncestor(error);
      }
    }
  }

  async #deleteOldest(call: CallOptions): Promise<void> {
    const client = this.#client;
    const count = (await client.exists(this.#commandsPath, call))?.numChildren ?? 0;
    if (count <= this.#commandsMax) return;
    const ids = await client.children(this.#commandsPath, call);
    const stats = await Promise.all(ids.map((id) => client.exists(childPath(this.#commandsPath, id), call)));
    const ages = ids.map((id, at) => ({ id, czxid: stats[at]?.czxid ?? Infinity })).sort((a, b) => a.czxid - b.czxid);
    for (const { id } of ages.slice(0, -this.#commandsMax)) await this.delete(id, call);
  }
}

/** The ids of the members, each once. @throws InvalidOptionError */
export async function membersOf(to: Group | readonly string[], call: CallOptions): Promise<string[]> {
  if (Array.isArray(to)) return [...new Set<string>(to)];
  const group = to as Group | undefined;
  if (typeof group?.members === 'function') return [...(await group.members(call)).keys()];
  throw new InvalidOptionError('to', 'must be a Group or a list of member ids');
}
