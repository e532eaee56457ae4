import type { GroupList } from '@corral/api';
import { CallTimeoutError } from '@corral/client';
import { Failover, type Transition } from '@corral/failover';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ProblemError } from '../../core/errors/problem.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { anyGrant, Operation } from '../../core/operations/operation.decorator.js';
import { mayDo, type Subject } from '../../core/security/access.js';
import { authorOf } from '../../core/security/author.js';
import { SwitchoverDto } from './dto/switchover.dto.js';
import { GroupFeeds } from './group-feeds.js';

const SWITCHOVER_MS_DEFAULT = 30_000;

const theGroup = (group: string): Subject => ({ kind: 'failover-group', group });

type Switchover = SwitchoverDto & { readonly force?: boolean };

/** The operations on failover groups. */
@Injectable()
export class FailoverService {
  constructor(
    private readonly groups: Failover,
    private readonly feeds: GroupFeeds,
    private readonly ensemble: Ensemble,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  async list({ caller }: Call): Promise<GroupList> {
    const groups = await this.groups.groups({ signal: this.ensemble.deadline() });
    return { groups: groups.filter((group) => mayDo(caller, 'reader', theGroup(group))) };
  }

  @Operation({ role: 'reader', on: theGroup })
  status(_call: Call, group: string, wait?: Wait): Promise<FeedState> {
    return this.feeds.during(group, async (feed) => {
      await wait?.(feed);
      feed.throwIfMissing();
      return { event: feed.event!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: theGroup })
  watch(_call: Call, group: string, follow: Follow): Promise<void> {
    return this.feeds.during(group, follow);
  }

  /** Resolves when another candidate is active. `force`: also an unhealthy one. @throws ProblemError, SwitchoverRejectedError */
  @Operation({ role: (_: string, { force }: Switchover) => (force === true ? 'admin' : 'writer'), on: theGroup })
  switchover(call: Call, group: string, input: Switchover): Promise<Transition> {
    const { acceptDataLoss, askedBy, force, timeoutMs = SWITCHOVER_MS_DEFAULT, to } = input;
    return call.whileConnected(async (signal) => {
      await this.#checkGroup(group);
      if (acceptDataLoss === true && force !== true) {
        throw new ProblemError('invalid-input', 'acceptDataLoss requires a forced failover');
      }
      const options = {
        askedBy: authorOf(askedBy, call.caller),
        timeoutMs,
        signal,
        ...(to === undefined ? {} : { to }),
      };
      try {
        return await (force === true
          ? this.groups.failover(group, { ...options, acceptDataLoss })
          : this.groups.switchover(group, options));
      } catch (error) {
        if (!(error instanceof CallTimeoutError) || !this.ensemble.isConnected) throw error;
        const detail = `no other candidate of ${group} is active after ${timeoutMs} ms; the request is withdrawn`;
        throw new ProblemError('conflict', detail, { cause: error });
      }
    });
  }

  /** @throws ProblemError, SwitchoverRejectedError */
  @Operation({
    role: 'admin',
    on: theGroup,
    journal: (name: string) => ({ kind: 'failover-group', name, text: 'confirmed that the old active is fenced' }),
  })
  async confirmFenced(_call: Call, group: string): Promise<void> {
    await this.#checkGroup(group);
    await this.groups.confirmFenced(group, { signal: this.ensemble.deadline() });
  }

  @Operation({
    role: 'writer',
    on: theGroup,
    journal: (name: string) => ({ kind: 'failover-group', name, text: 'paused automatic failover' }),
  })
  async pause({ caller }: Call, group: string): Promise<void> {
    await this.#checkGroup(group);
    await this.groups.pause(group, { askedBy: authorOf(undefined, caller), signal: this.ensemble.deadline() });
  }

  @Operation({
    role: 'writer',
    on: theGroup,
    journal: (name: string) => ({ kind: 'failover-group', name, text: 'resumed automatic failover' }),
  })
  async resume(_call: Call, group: string): Promise<void> {
    await this.#checkGroup(group);
    await this.groups.resume(group, { signal: this.ensemble.deadline() });
  }

  #checkGroup(group: string): Promise<void> {
    return this.feeds.during(group, async (feed) => feed.throwIfMissing());
  }
}
