import { ProblemError } from '@corral/api';
import {
  EVENT_PATHS,
  everything,
  type Feature,
  FromDigits,
  IntegerField,
  Journal,
  MustBe,
  namesBelow,
  type Operation,
  TextField,
} from '@corral/api/internal';
import { UnknownSessionError } from '@corral/client';
import { endSession, readSessions } from '@corral/client/internal';
import { formatSessionId, sessionIdOf } from '@corral/primitives';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import { addressOf, EnsembleSurvey, type MemberAnswer } from '../members/ensemble-survey.js';
import type { SessionPage, SessionView } from '../responses.js';
import { askWord, isCorral, MemberClients } from './member-clients.js';
import { readConnections, readDump } from './session-words.js';

/** What one member tells of the sessions of the ensemble, or why it does not. */
type MemberPage =
  | { readonly address: string; readonly total: number; readonly sessions: readonly SessionView[] }
  | { readonly address: string; readonly problem: string };

const byId = (a: SessionView, b: SessionView): number => (BigInt(a.id) < BigInt(b.id) ? -1 : 1);

/** Every member knows all sessions, and only one of them how a client is connected. */
export function mergePages(
  pages: readonly MemberPage[],
  { after, limit }: { readonly after: string; readonly limit: number },
): SessionPage {
  const sessions = new Map<string, SessionView>();
  let total = 0;
  for (const page of pages) {
    if ('problem' in page) continue;
    total = Math.max(total, page.total);
    for (const session of page.sessions) {
      const known = sessions.get(session.id);
      const timeoutMs = session.timeoutMs || (known?.timeoutMs ?? 0);
      if (known?.connection === undefined) sessions.set(session.id, { ...session, timeoutMs });
    }
  }
  const next = [...sessions.values()].filter(({ id }) => BigInt(id) > BigInt(after)).sort(byId);
  return { total, sessions: next.slice(0, limit), silent: pages.filter((page) => 'problem' in page) };
}

const SESSION_ID = /^0x[0-9a-f]{1,16}$/;
const SESSION_ID_RULE = 'must be the id of a session, such as 0x10000abcd0000';

/** Names a part of the sessions. */
class SessionsQuery {
  @MustBe((value) => typeof value === 'string' && SESSION_ID.test(value), SESSION_ID_RULE)
  @TextField({
    description: 'Only sessions after this id',
    optional: true,
    min: 3,
    max: 18,
    example: '0x10000abcd0000',
  })
  readonly after?: string;

  @FromDigits()
  @IntegerField({
    description: 'Maximum number of results. Default: 100',
    optional: true,
    min: 1,
    max: 1_000,
    example: 100,
  })
  readonly limit?: number;
}

/** The page of sessions that a caller asks for. */
export interface SessionRange {
  readonly after: string;
  readonly limit: number;
}

const LIMIT_DEFAULT = 100;
const CLOSED_CHECKS_MAX = 40;
const CLOSED_CHECK_MS = 50;

export interface SessionOperations {
  readonly page: Operation<SessionsQuery, SessionPage>;
  readonly close: Operation<{ readonly id: string }, void>;
}

export const SESSIONS: Feature<SessionOperations> = {
  name: 'sessions',
  names: { id: { rule: SESSION_ID_RULE, accepts: (value) => typeof value === 'string' && SESSION_ID.test(value) } },
  operations: {
    page: {
      id: 'listSessions',
      summary: 'List client sessions',
      http: 'GET /v1/sessions',
      input: SessionsQuery,
      role: 'admin',
      on: everything,
    },
    close: {
      id: 'closeSession',
      summary: 'Close a session and delete its ephemeral znodes',
      http: 'DELETE /v1/sessions/{id}',
      status: 204,
      role: 'admin',
      on: everything,
    },
  },
};

/** The sessions of the ensemble. Each member knows how its own clients are connected, so all of them are asked. */
@Injectable()
export class SessionService extends ApiService<SessionOperations> {
  protected readonly operations: Served<SessionOperations> = {
    page: (query) => this.#page(query),
    close: async ({ id }, { actor }) => {
      await this.#close(id);
      this.journal.record({ kind: 'session', name: id, text: 'closed the session' }, actor.name);
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly survey: EnsembleSurvey,
    private readonly clients: MemberClients,
    private readonly journal: Journal,
  ) {
    super(SESSIONS, ensemble);
  }
  async #page({ after = '0x0', limit = LIMIT_DEFAULT }: SessionsQuery): Promise<SessionPage> {
    const range = { after, limit };
    const members = (await this.survey.ask()).filter(({ isReached }) => isReached);
    const page = mergePages(await Promise.all(members.map((member) => this.#pageOf(member, range))), range);
    const platforms = await this.#platformSessions();
    return {
      ...page,
      sessions: page.sessions.map((each) => (platforms.has(each.id) ? { ...each, isPlatform: true } : each)),
    };
  }

  /** Every platform that records the timeline announces itself in an ephemeral znode. The list must not fail for want of these labels. */
  async #platformSessions(): Promise<ReadonlySet<string>> {
    const { client } = this.ensemble;
    const signal = this.ensemble.deadline();
    const stats = await namesBelow(client, EVENT_PATHS.observers, signal)
      .then((names) => Promise.all(names.map((name) => client.exists(`${EVENT_PATHS.observers}/${name}`, { signal }))))
      .catch(() => []);
    return new Set([client.sessionId, ...stats.flatMap((stat) => stat?.ephemeralOwner ?? [])].map(formatSessionId));
  }

  /** Has the leader close a session, and waits until it is gone. @throws ProblemError */
  async #close(id: string): Promise<void> {
    const members = (await this.survey.ask()).filter(isCorral);
    // A follower is preferred, to spare the leader the work.
    const member = members.find(({ report }) => report?.state === 'follower') ?? members[0];
    if (member === undefined) {
      const detail = 'only members of Corral can close the session of another client; restart the client instead';
      throw new ProblemError('ensemble-refused', detail);
    }
    await this.clients.during(addressOf(member), async (client) => {
      const signal = this.ensemble.deadline();
      const sessionId = sessionIdOf(BigInt(id));
      await endSession(client, sessionId, { signal }).catch((error: unknown) => {
        if (!(error instanceof UnknownSessionError)) throw error;
        throw new ProblemError('not-found', `there is no session ${id}`, { cause: error });
      });
      for (let check = 0; check < CLOSED_CHECKS_MAX; check += 1) {
        const { sessions } = await readSessions(client, { after: sessionIdOf(sessionId - 1n), limit: 1 }, { signal });
        if (sessions[0]?.id !== id) return;
        await this.ensemble.clock.sleep(CLOSED_CHECK_MS);
      }
    });
  }

  async #pageOf(member: MemberAnswer, range: SessionRange): Promise<MemberPage> {
    const address = addressOf(member);
    if (member.problem !== undefined) return { address, problem: member.problem };
    try {
      return isCorral(member) ? await this.#askCorral(address, range) : await this.#askApache(member);
    } catch (error) {
      return { address, problem: (error as Error).message };
    }
  }

  async #askCorral(address: string, { after, limit }: SessionRange): Promise<MemberPage> {
    const request = { after: sessionIdOf(BigInt(after)), limit };
    const { sessions, total } = await this.clients.during(address, (client) =>
      readSessions(client, request, { signal: this.ensemble.deadline() }),
    );
    const views = sessions.map(({ connection, ...session }): SessionView => {
      return connection === undefined ? session : { ...session, connection: { member: address, ...connection } };
    });
    return { address, total, sessions: views };
  }

  async #askApache(member: MemberAnswer): Promise<MemberPage> {
    const address = addressOf(member);
    const ask = (word: string): Promise<string> => askWord(member, word, this.ensemble.options);
    const [connections, dump] = await Promise.all([ask('cons'), ask('dump')]);
    const known = readConnections(connections, address);
    const sessions = readDump(dump).map((session): SessionView => {
      const connection = known.get(session.id);
      return connection === undefined ? session : { ...session, connection };
    });
    return { address, total: sessions.length, sessions };
  }
}
