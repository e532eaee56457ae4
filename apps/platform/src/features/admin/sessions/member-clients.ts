import { Client, type ClientOptions } from '@corral/client';
import { sendFourLetterWord } from '@corral/net';
import { silentLogger } from '@corral/primitives';
import { FeedPool } from '@corral/serving';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { Host } from '../../../core/host/host.js';
import type { MemberAnswer } from '../members/ensemble-survey.js';

const CLIENTS_MAX = 100;
const IDLE_MS = 60_000;

/** A client for each member that is asked about its connections, closed when unused for long. */
@Injectable()
export class MemberClients implements OnApplicationShutdown {
  readonly #pool: FeedPool<{ readonly client: Client; close(): void }>;

  constructor(ensemble: Ensemble, host: Host) {
    this.#pool = new FeedPool(
      (connect) => {
        const { auth, tls, sessionTimeoutMs } = ensemble.options;
        const options = {
          connect: connect + chrootOf(ensemble),
          logger: silentLogger,
          auth,
          timers: host.clock,
          ...host.ensemble,
          ...(tls && { tls }),
          ...(sessionTimeoutMs && { sessionTimeoutMs }),
        };
        const client = new Client({ ...options, followMembers: false }).start();
        return { client, close: () => void client.close() };
      },
      { feedsMax: CLIENTS_MAX, idleMs: IDLE_MS, clock: ensemble.clock },
    );
  }

  /** The client of the member at `address`, `host:port`, while `use` runs. */
  during<T>(address: string, use: (client: Client) => Promise<T>): Promise<T> {
    return this.#pool.during(address, ({ client }) => use(client));
  }

  onApplicationShutdown(): void {
    this.#pool.close();
  }
}

/** Paths mean the same to all clients of a platform. */
function chrootOf({ options: { connect } }: Ensemble): string {
  const slash = connect.indexOf('/');
  return slash < 0 ? '' : connect.slice(slash);
}

/** Whether a member answers the requests that only Corral has. */
export function isCorral({ report }: MemberAnswer): boolean {
  return report?.version.startsWith('Corral') === true;
}

/** What a member of Apache ZooKeeper answers to a four-letter word. @throws Error that says what would help */
export async function askWord({ host, port }: MemberAnswer, word: string, { tls }: ClientOptions): Promise<string> {
  const answer = await sendFourLetterWord(host, port ?? 0, word, typeof tls === 'function' ? tls() : tls);
  if (answer.kind === 'silent') throw new Error(`does not answer: ${answer.reason}`);
  if (!/whitelist/.test(answer.text)) return answer.text;
  throw new Error(`does not allow the word ${word}; add it to 4lw.commands.whitelist`);
}
