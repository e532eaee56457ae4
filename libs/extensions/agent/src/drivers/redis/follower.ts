import type { Upstream } from '@corral/failover';
import { addressOf, divergedSuffix } from '@corral/run';
import { constants, statSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { checkMayOverwrite, checkRoom, type DriverContext } from '../../driver.js';
import { limitAfterLookup } from '../../tools/after-lookup.js';
import { waitFor } from '../../tools/processes.js';
import { NOWHERE, type RedisInfo } from './info.js';
import { following, hasLoadedPartOf, mayHaveDiverged } from './lineage.js';
import type { RedisCli } from './redis-cli.js';
import type { RedisServer } from './server.js';
import { type StandbyUsers, USER_PREFIX } from './standby-users.js';

const PEER_MS_MAX = 10_000;
/** A primary may wait for more replicas, or for a running snapshot, before it begins a copy. */
const COPY_START_MS_MAX = 120_000;

function upstreamOf(active: Upstream): string {
  const { host, port } = addressOf(active);
  return `${host} ${port}`;
}

/** Makes the server a replica of the active. */
export class Follower {
  readonly #server: RedisServer;
  readonly #users: StandbyUsers;
  readonly #context: DriverContext;
  /** The process that `restart` has started, and the replication id and offset that the server had before. */
  #restarted: Pick<RedisInfo, 'runId' | 'replicationId' | 'offset'> | undefined;

  constructor(server: RedisServer, users: StandbyUsers, context: DriverContext) {
    this.#server = server;
    this.#users = users;
    this.#context = context;
  }

  async rejoin(active: Upstream, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const upstream = upstreamOf(active);
    let own = await server.loaded(signal);
    if (this.#isFollowing(active, own)) return;
    // A replica that is new to the group keeps its link until it is clear that it can join. A link that already leads to the active is kept
    // too, because clients rely on it for WAIT.
    const keepsLink = own.isLinkUp && (!active.isKnown || own.upstream === upstream);
    if (!keepsLink) own = await server.detach(signal);
    const primary = await this.#ask(active, signal, (cli, limit) => cli.info(limit));
    if (!primary.isPrimary) throw new Error(`${active.id} is not a primary`);
    if (keepsLink && own.replicationId !== primary.replicationId) {
      if (mayHaveDiverged(own, primary)) checkMayOverwrite(active, this.#context.onDiverged);
      own = await server.detach(signal);
    }
    // An append-only file has no replication id, but a restart adds no data, so the former id still describes the data.
    const data = this.#restarted?.runId === own.runId ? { ...own, ...this.#restarted } : own;
    this.#restarted = undefined;
    if (mayHaveDiverged(data, primary) && !hasLoadedPartOf(server.file.lineage, own, primary))
      await this.#setAside(active, signal);
    server.file.record(following(server.file.lineage, own, primary, { timeline: active.timeline ?? 0, upstream }));
  }

  async follow(active: Upstream, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const info = server.workOn(await server.observe(signal));
    if (server.file.lineage?.next?.runId !== info.runId) throw new Error('Redis has restarted, or was changed by hand');
    const { masteruser } = await server.cli.settings(['masteruser'], signal);
    if (masteruser !== this.#user || !this.#isFollowing(active, info)) {
      // The agent waits until the active has admitted this standby, because Redis would wait a second after a refused login.
      const isAdmitted = await this.#ask(active, signal, (cli, limit) =>
        waitFor(async () => (await cli.lines(['ACL', 'USERS'], limit)).includes(this.#user), limit, PEER_MS_MAX / 2),
      );
      if (!isAdmitted) throw new Error(`${active.id} has not admitted this standby`);
      await this.#logIn(upstreamOf(active), signal);
    } else await server.replicate(upstreamOf(active), signal);
  }

  /** Restarts a replica, which then waits for `rejoin`. */
  async restart(signal: AbortSignal): Promise<void> {
    const server = this.#server;
    await server.checkRestart(signal);
    const { offset, replicationId } = await server.detach(signal);
    const { runId } = await server.restart(signal);
    this.#restarted = { runId, replicationId, offset };
  }

  /** Replaces the data with a full copy from the active. Redis keeps its old data until the whole copy has arrived. */
  async reseed(active: Upstream, onProgress: (percent: number) => void, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const primary = await this.#ask(active, signal, (cli, limit) => cli.info(limit));
    if (!primary.isPrimary) throw new Error(`${active.id} is not a primary`);
    await server.detach(signal);
    const own = await server.forgetHistory(signal);
    const next = { timeline: active.timeline ?? 0, upstream: upstreamOf(active) };
    server.file.record(following(server.file.lineage, own, primary, next));
    await this.follow(active, signal);
    let isDone = false as boolean;
    const isCopying = async (): Promise<boolean> => {
      const { copiedPercent, isLinkUp, isLoading } = await server.sameProcess(signal);
      if (copiedPercent !== undefined) onProgress(copiedPercent);
      isDone = isLinkUp;
      return copiedPercent !== undefined || isLoading;
    };
    await waitFor(async () => (await isCopying()) || isDone, signal, COPY_START_MS_MAX);
    await waitFor(async () => !(await isCopying()), signal);
    if (!isDone) throw new Error(`no whole copy has arrived from ${active.id}; see the logs of both servers`);
  }

  /** Restores the credentials with which the server replicates. Resolves with whether that was necessary. */
  async repair(actual: { masteruser: string; masterauth: string }, signal: AbortSignal): Promise<boolean> {
    const { cli, upstream } = this.#server;
    const { password } = this.#users;
    if (upstream === undefined || upstream === NOWHERE) return false;
    if (actual.masteruser !== this.#user) await this.#logIn(upstream, signal);
    else if (actual.masterauth.trim() !== password.trim())
      await cli.run(['CONFIG', 'SET', 'masterauth', password], signal);
    else return false;
    return true;
  }

  get #user(): string {
    return USER_PREFIX + this.#context.id;
  }

  /**
   * Opens a new link as this standby's user, because the primary could not revoke a link that was opened as another user. The new link
   * continues where the old one ended.
   */
  async #logIn(upstream: string, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    await server.replicate(NOWHERE, signal);
    await server.cli.run(['CONFIG', 'SET', 'masteruser', this.#user, 'masterauth', this.#users.password], signal);
    await server.replicate(upstream, signal);
  }

  #isFollowing(active: Upstream, info: RedisInfo): boolean {
    const next = this.#server.file.lineage?.next;
    return (
      next?.runId === info.runId && next.timeline === (active.timeline ?? 0) && info.upstream === upstreamOf(active)
    );
  }

  #ask<T>(active: Upstream, signal: AbortSignal, ask: (cli: RedisCli, limit: AbortSignal) => Promise<T>): Promise<T> {
    return limitAfterLookup(addressOf(active), { timeoutMs: PEER_MS_MAX, signal }, (limit) =>
      this.#server.cli.visit(addressOf(active), (cli) => ask(cli, limit)),
    );
  }

  async #setAside(active: Upstream, signal: AbortSignal): Promise<void> {
    const { id } = active;
    const { logger, onDiverged } = this.#context;
    const { cli, options } = this.#server;
    checkMayOverwrite(active, onDiverged);
    if (onDiverged === 'discard') return logger('warn', 'discarding data that may have diverged', { active: id });
    await cli.run(['SAVE'], signal);
    const { dbfilename, dir } = await cli.settings(['dir', 'dbfilename'], signal);
    const dump = join(dir, dbfilename);
    const copy = `${options.stateFile}.${divergedSuffix()}.rdb`;
    checkRoom(dirname(copy), statSync(dump).size);
    await copyFile(dump, copy, constants.COPYFILE_EXCL);
    logger('warn', 'kept a copy of data that may have diverged', { active: id, path: copy });
  }
}
