import { isConnected, ops } from '@corral/client';
import { nodeName } from '@corral/model';
import type { Logger } from '@corral/primitives';
import { isOvertaken } from '@corral/recipes/internal';
import { childrenOf, createIfAbsent, ensureZnode } from '../ensemble/ensure-znodes.js';
import { readEach } from '../ensemble/read-acks.js';
import { decodeAck } from '../layout/ack.js';
import { hostsPath, isApplicationNode } from '../layout/paths.js';
import { limits } from '../limits.js';
import type { Scope } from '../names.js';
import { holderOf, type HostingParts, isHeldBy, recordEnding } from './end-record.js';
import { RelayedHeartbeats } from './relayed-heartbeats.js';
import type { SubscriberRecords } from './subscriber-records.js';

const ROUND_MS = 5000;
const LIVE = '.live';
const ENDS_AT_ONCE = 100;

type HeldRecords = Pick<SubscriberRecords, 'awaitsHeartbeats' | 'heardElsewhere'>;

/**
 * Ends the records that a dead platform has left, after their subscribers have had the time to move. A session that holds records
 * has a persistent znode and an ephemeral one. The platform that creates the missing ephemeral ends the records, so another
 * continues if it dies too. The ephemeral of a live session lists the heartbeats that its platform relays.
 */
export class HostSessions {
  readonly relayed = new RelayedHeartbeats();
  readonly #records: HeldRecords;
  /** The session and the list of relayed heartbeats that were written last. */
  #published = '';
  readonly #parts: HostingParts;
  readonly #logger: Logger;
  readonly #path: string;
  #announced: { readonly holder: string; readonly done: Promise<void> } | undefined;
  /** For how many rounds each session has been dead. Rounds without a connection do not count: no subscriber could move then. */
  #deadRounds = new Map<string, number>();
  #cancelRound: (() => void) | undefined;
  #isClosed = false;

  constructor(parts: HostingParts, logger: Logger, records: HeldRecords) {
    this.#parts = parts;
    this.#records = records;
    this.#logger = logger;
    this.#path = hostsPath(parts.reader.root);
    this.#roundLater();
  }

  /** Must have resolved before a record names this holder. */
  announce(holder: string): Promise<void> {
    if (this.#announced?.holder !== holder) {
      const announced = { holder, done: this.#create(holder) };
      this.#announced = announced;
      announced.done.catch(() => {
        if (this.#announced === announced) this.#announced = undefined;
      });
    }
    return this.#announced.done;
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelRound?.();
    // The session may outlive this host.
    if (this.#announced)
      this.#parts.client.delete(`${this.#path}/${this.#announced.holder}${LIVE}`).catch(() => undefined);
  }

  async #create(holder: string): Promise<void> {
    const { client } = this.#parts;
    await ensureZnode(client, this.#path);
    await this.#adopt(holder);
    await createIfAbsent(client, `${this.#path}/${holder}`, null);
  }

  /** Returns whether the ephemeral of that session is this one's. */
  async #adopt(holder: string): Promise<boolean> {
    const { client } = this.#parts;
    const path = `${this.#path}/${holder}${LIVE}`;
    await client.create(path, null, { mode: 'ephemeral' }).catch(unlessOvertaken);
    return (await client.exists(path))?.ephemeralOwner === client.sessionId;
  }

  #roundLater(): void {
    if (this.#isClosed) return;
    this.#cancelRound = this.#parts.clock.after(ROUND_MS, () => {
      void this.#round()
        .catch((error: unknown) =>
          this.#logger('debug', 'failed to end lost subscribers, will retry', { error: String(error) }),
        )
        .finally(() => this.#roundLater());
    });
  }

  async #round(): Promise<void> {
    const { client } = this.#parts;
    if (!isConnected(client.state)) return;
    const names = new Set(await childrenOf(client, this.#path));
    const own = holderOf(client.sessionId);
    const isAnnounced = names.has(own) && names.has(own + LIVE);
    // An operator may have deleted them.
    if (this.#announced?.holder === own && !isAnnounced) await this.#create(own);
    await this.#exchangeHeartbeats(own, names);
    const isDue = (holder: string): boolean => (this.#deadRounds.get(holder) ?? 0) * ROUND_MS > limits.presenceMs;
    // One that is due may have been adopted here in a round that failed.
    const dead = [...names].filter(
      (name) => name !== own && !name.endsWith(LIVE) && (!names.has(name + LIVE) || isDue(name)),
    );
    this.#deadRounds = new Map(dead.map((holder) => [holder, (this.#deadRounds.get(holder) ?? 0) + 1]));
    for (const holder of dead.filter(isDue)) {
      if (!(await this.#adopt(holder))) continue;
      for (const scope of await this.#applications()) await this.#endRecords(holder, scope);
      await client
        .multi([holder, holder + LIVE].map((name) => ops.delete(`${this.#path}/${name}`)))
        .catch(unlessOvertaken);
    }
  }

  async #exchangeHeartbeats(own: string, names: ReadonlySet<string>): Promise<void> {
    const { client, clock } = this.#parts;
    const list = this.relayed.encode(clock.nowMs());
    const published = list && `${own} ${list}`;
    if (published !== this.#published || (list !== '' && !names.has(own + LIVE))) {
      await this.announce(own);
      await client.set(`${this.#path}/${own}${LIVE}`, list);
      this.#published = published;
    }
    if (!this.#records.awaitsHeartbeats) return;
    const others = [...names].filter((name) => name.endsWith(LIVE) && name !== own + LIVE);
    const lists = await readEach(
      client,
      others.map((name) => `${this.#path}/${name}`),
      undefined,
    );
    for (const { data } of lists.values()) this.#records.heardElsewhere(data.toString().split(','));
  }

  async #applications(): Promise<Scope[]> {
    const { client, reader } = this.#parts;
    const scopes: Scope[] = [];
    for (const namespace of (await childrenOf(client, reader.root)).filter(isApplicationNode)) {
      const applications = (await childrenOf(client, `${reader.root}/${namespace}`)).filter(isApplicationNode);
      for (const application of applications) scopes.push({ namespace, application });
    }
    return scopes;
  }

  async #endRecords(holder: string, scope: Scope): Promise<void> {
    const { client, reader } = this.#parts;
    const { acks } = reader.paths(scope);
    const paths = (await childrenOf(client, acks)).map((name) => `${acks}/${name}`);
    for (let i = 0; i < paths.length; i += ENDS_AT_ONCE) {
      const ends = [...(await readEach(client, paths.slice(i, i + ENDS_AT_ONCE), undefined))].map(
        async ([path, znode]) => {
          const known = decodeAck(nodeName(path), znode.data);
          if (!isHeldBy(holder, znode, known)) return;
          await recordEnding(this.#parts, scope, known, { ending: 'lost' });
          await client.delete(path, { version: znode.stat.version });
        },
      );
      await Promise.all(ends);
    }
  }
}

function unlessOvertaken(error: unknown): void {
  if (!isOvertaken(error)) throw error;
}
