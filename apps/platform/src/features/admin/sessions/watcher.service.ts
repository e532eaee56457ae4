import { readWatchers } from '@corral/client/internal';
import { formatSessionId } from '@corral/primitives';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { Call } from '../../../core/operations/call.js';
import { everything, Operation } from '../../../core/operations/operation.decorator.js';
import { checkReadable } from '../../../core/security/private-paths.js';
import { addressOf, EnsembleSurvey, type MemberAnswer } from '../members/ensemble-survey.js';
import type { SilentMember, WatcherList } from '../responses.js';
import { MemberClients } from './member-clients.js';
import { askWord, isCorral } from './member-words.js';
import { readWatchersOf } from './session-words.js';

type Told = Omit<WatcherList, 'silent'> | SilentMember;

/** Who watches a znode. Each member knows the watches of its own clients, so all of them are asked. */
@Injectable()
export class WatcherService {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly survey: EnsembleSurvey,
    private readonly clients: MemberClients,
  ) {}

  @Operation({ role: 'admin', on: everything, rate: 'reads' })
  async watchersOf(_call: Call, path: string): Promise<WatcherList> {
    checkReadable(path);
    const members = (await this.survey.ask()).filter(({ isReached }) => isReached);
    const told = await Promise.all(members.map((member) => this.#ask(member, path)));
    const lists = told.flatMap((each) => ('problem' in each ? [] : [each]));
    const sessions = lists.flatMap((each) => each.sessions);
    // This platform watches what it shows.
    const others = sessions.filter((id) => id !== formatSessionId(this.ensemble.client.sessionId));
    return {
      total: lists.reduce((sum, { total }) => sum + total, 0) - (sessions.length - others.length),
      sessions: others,
      silent: told.filter((each) => 'problem' in each),
    };
  }

  async #ask(member: MemberAnswer, path: string): Promise<Told> {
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
