import { everything, type Feature, type Operation } from '@corral/api/internal';
import { readWatchers } from '@corral/client/internal';
import { formatSessionId } from '@corral/primitives';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import { checkReadable } from '../../../core/security/private-paths.js';
import { addressOf, EnsembleSurvey, type MemberAnswer } from '../members/ensemble-survey.js';
import type { SilentMember, WatcherList } from '../responses.js';
import { PathQuery } from '../znodes/znodes.table.js';
import { askWord, isCorral, MemberClients } from './member-clients.js';
import { readWatchersOf } from './session-words.js';

type MemberWatchers = Omit<WatcherList, 'silent'> | SilentMember;

export interface WatcherOperations {
  readonly list: Operation<PathQuery, WatcherList>;
}

export const WATCHERS: Feature<WatcherOperations> = {
  name: 'watchers',
  tag: 'znodes',
  operations: {
    list: {
      id: 'listWatchers',
      summary: 'List the sessions that watch a znode',
      http: 'GET /v1/znodes/watchers',
      input: PathQuery,
      role: 'admin',
      on: everything,
    },
  },
};

/** Lists the sessions that watch a znode. Each member knows only the watches of its own clients, so all members are asked. */
@Injectable()
export class WatcherService extends ApiService<WatcherOperations> {
  protected readonly operations: Served<WatcherOperations> = { list: ({ path }) => this.#watchersOf(path) };

  constructor(
    ensemble: Ensemble,
    private readonly survey: EnsembleSurvey,
    private readonly clients: MemberClients,
  ) {
    super(WATCHERS, ensemble);
  }
  async #watchersOf(path: string): Promise<WatcherList> {
    checkReadable(path);
    const members = (await this.survey.ask()).filter(({ isReached }) => isReached);
    const answers = await Promise.all(members.map((member) => this.#ask(member, path)));
    const lists = answers.flatMap((each) => ('problem' in each ? [] : [each]));
    const sessions = lists.flatMap((each) => each.sessions);
    // This platform watches every znode that it shows, so its own session is left out.
    const others = sessions.filter((id) => id !== formatSessionId(this.ensemble.client.sessionId));
    return {
      total: lists.reduce((sum, { total }) => sum + total, 0) - (sessions.length - others.length),
      sessions: others,
      silent: answers.filter((each) => 'problem' in each),
    };
  }

  async #ask(member: MemberAnswer, path: string): Promise<MemberWatchers> {
    const address = addressOf(member);
    if (member.problem !== undefined) return { address, problem: member.problem };
    try {
      if (!isCorral(member)) return readWatchersOf(await askWord(member, 'wchp', this.ensemble.options), path);
      const call = { signal: this.ensemble.deadline() };
      return await this.clients.during(address, (client) => readWatchers(client, path, call));
    } catch (error) {
      return { address, problem: (error as Error).message };
    }
  }
}
