import { type Client, NoNodeError, SessionExpiredError } from '@corral/client';
import { childPath, nodeName } from '@corral/model';
import { HeldGrant } from '../grant/held-grant.js';
import { SessionGuard } from '../grant/session-guard.js';
import { firstHolds, foreignName, type HolderRule, inOrder } from './contender-order.js';
import { type Contender, type ContenderPlace, enter, ForeignZnodeError, leave } from './contender.js';
import { Wakeup } from './wakeup.js';

/** The names of all contenders, and who of them holds. */
export interface Look {
  readonly names: readonly string[];
  readonly rule: HolderRule;
}

/** What distinguishes the contenders of one recipe. */
export interface ContenderQueueOptions extends ContenderPlace {
  /** `firstHolds` by default. */
  readonly rule?: HolderRule;
  /** Reads the names, for a rule that depends on more than these. A waiter looks again when something has changed that `wakeup` watches. */
  readonly look?: (wakeup: Wakeup, signal: AbortSignal | undefined) => Promise<Look>;
}

const NOTHING: Look = { names: [], rule: firstHolds };

/** The contenders of one lock, election or the like, in the order in which the leader heard of them. */
export class ContenderQueue {
  readonly #client: Client;
  readonly #options: ContenderQueueOptions;
  readonly #guard: SessionGuard;

  constructor(client: Client, options: ContenderQueueOptions) {
    this.#client = client;
    this.#options = options;
    this.#guard = SessionGuard.of(client);
  }

  /**
   * Enters the queue and waits until this contender holds. When the session is lost meanwhile, enters again at the end. A wait that ends early
   * leaves no znode behind. Without `mayWait`, resolves with `undefined` if another contender is in the way.
   * @throws ForeignZnodeError, ServerError, ClientClosedError, the signal's reason
   */
  async acquire(signal: AbortSignal | undefined, mayWait: boolean): Promise<HeldGrant | undefined> {
    for (;;) {
      signal?.throwIfAborted();
      try {
        const outcome = await this.#contend(signal, mayWait);
        if (outcome === 'busy') return undefined;
        if (outcome !== 'vanished') return outcome;
      } catch (error) {
        if (!(error instanceof SessionExpiredError)) throw error;
      }
    }
  }

  /** With one znode: it holds, it would have to wait and may not, or it has vanished. */
  async #contend(signal: AbortSignal | undefined, mayWait: boolean): Promise<HeldGrant | 'busy' | 'vanished'> {
    const wakeup = new Wakeup(this.#client);
    const entering = enter(this.#client, this.#options, signal);
    // Leaves together with the create and is answered after it: without other contenders, one round trip is enough.
    const firstLook = this.#look(wakeup, signal).catch((): Look => NOTHING);
    let contender: Contender | undefined;
    let grant: HeldGrant | undefined;
    try {
      contender = await entering;
      const own = nodeName(contender.path);
      let look = await firstLook;
      if (!look.names.includes(own)) look = await this.#look(wakeup, signal);
      while (look.names.includes(own)) {
        const decision = look.rule(inOrder(look.names), own);
        if (decision === 'holds') return (grant = this.#grant(contender)) ?? 'vanished';
        if (decision === 'busy' || !mayWait) return 'busy';
        const { watch } = decision;
        const isThere = watch === undefined || (await wakeup.watch(childPath(this.#options.path, watch), signal));
        if (isThere) await this.#guard.during(wakeup.changed(signal));
        look = await this.#look(wakeup, signal);
      }
      return 'vanished';
    } finally {
      wakeup.close();
      if (contender !== undefined && grant === undefined) leave(this.#client, contender).catch(() => undefined);
    }
  }

  /** All contenders, at a moment when the session is sure to live on. */
  async #look(wakeup: Wakeup, signal: AbortSignal | undefined): Promise<Look> {
    const { look = this.#lookAtNames, path } = this.#options;
    try {
      const [seen] = await Promise.all([look(wakeup, signal), this.#guard.confirmed(signal)]);
      const foreign = foreignName(seen.names);
      if (foreign === undefined) return seen;
      throw new ForeignZnodeError(childPath(path, foreign), `${path} is for contenders with a sequence number`);
    } catch (error) {
      if (error instanceof NoNodeError) return NOTHING;
      throw error;
    }
  }

  readonly #lookAtNames = async (_wakeup: Wakeup, signal: AbortSignal | undefined): Promise<Look> => {
    const { path, rule = firstHolds } = this.#options;
    return { names: await this.#client.children(path, { signal }), rule };
  };

  /** Nothing if the session of the contender has ended, or may end soon. */
  #grant(contender: Contender): HeldGrant | undefined {
    const client = this.#client;
    const { path, stat } = contender;
    if (stat.ephemeralOwner !== client.sessionId) return undefined;
    const grant = new HeldGrant(this.#guard, { token: stat.czxid, path }, () => leave(client, contender));
    return grant.isHeld ? grant : undefined;
  }
}
