import type { FollowDto, LinkProblem } from '@corral/api/internal';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { RateLimits } from '../../core/limits/rate-limits.js';
import type { Call, Watcher } from '../../core/operations/call.js';
import { AuditTrail, pathOf } from '../../core/security/audit-trail.js';
import { SubscriptionsService } from '../config/subscriptions/subscriptions.service.js';
import { HoldingsService } from '../coordination/holdings.service.js';
import { JobsService } from '../coordination/jobs.service.js';
import { CandidatesService } from '../failover/candidates.service.js';
import { GroupsService } from '../failover/failover.service.js';
import { NamesService } from '../names/names.module.js';
import { InstancesService } from '../registry/instances.service.js';
import { OwnersService } from '../sharding/owners.service.js';
import { SharedFollows } from './shared-follows.js';

/** Opens the watch behind each kind of follow, with the validation, authorization, rate limit and audit of its own route. */
@Injectable()
export class FollowKinds {
  @Inject(SubscriptionsService) readonly subscriptions!: SubscriptionsService;
  @Inject(InstancesService) readonly instances!: InstancesService;
  @Inject(SharedFollows) readonly shared!: SharedFollows;
  @Inject(HoldingsService) private readonly holdings!: HoldingsService;
  @Inject(JobsService) private readonly jobs!: JobsService;
  @Inject(GroupsService) private readonly groups!: GroupsService;
  @Inject(CandidatesService) private readonly candidates!: CandidatesService;
  @Inject(OwnersService) private readonly owners!: OwnersService;
  @Inject(NamesService) private readonly names!: NamesService;
  @Inject(RateLimits) private readonly limits!: RateLimits;
  @Inject(AuditTrail) private readonly audit!: AuditTrail;
  @Inject(LOG) private readonly log!: Logger;

  /** Returns a promise that resolves when the watcher has ended the watch. @throws ProblemError if the watch is refused at once */
  watch({ kind, request }: FollowDto, call: Call, watcher: Watcher): unknown {
    const { candidates, groups, holdings, instances, names, owners, subscriptions } = this;
    this.limits.take('reads', call);
    switch (kind) {
      case 'config':
      case 'subscription': {
        const name = kind === 'config' ? 'watch' : 'subscribe';
        // Only its messages show that a subscriber is alive, because its watch stays open between them.
        return subscriptions.start(call, name, { ...subscriptions.check(name, request), heartbeats: true }, watcher);
      }
      case 'service':
        return instances.start(call, 'watch', instances.check('watch', request), watcher);
      case 'election':
        return holdings.start(call, 'watch', { ...holdings.check('watch', request), kind }, watcher);
      case 'failover':
        return groups.start(call, 'watch', groups.check('watch', request), watcher);
      case 'candidates':
        call.longPoll = () => (feed) => watcher.follow(feed);
        return candidates.start(call, 'znodes', candidates.check('znodes', request));
      case 'shards':
        return owners.start(call, 'watch', owners.check('watch', request), watcher);
      case 'job':
        return this.jobs.start(call, 'watchOrders', this.jobs.check('watchOrders', request), watcher);
      case 'name':
        return names.start(call, 'watchUsers', names.check('watchUsers', request), watcher);
    }
  }

  /** Audits a part, because the record of its message names no subject, and shows a success even if the part was refused. */
  record(requester: Call, problem?: string): void {
    if (!this.audit.isEnabled) return;
    const path = requester.subject && pathOf(requester.subject);
    this.audit.record({ port: 'http', requester, operation: 'POST /v1/link', path, isRead: true, problem });
  }

  /** Records the failure of a part, and returns what the process is told. */
  refuse(call: Call, error: unknown): LinkProblem {
    const { detail, extras, kind, status } = problemOf(error);
    if (kind === 'internal-error') this.log.error({ err: error }, 'failed to serve a part of a link');
    this.record(call, kind);
    return { type: `urn:corral:problem:${kind}`, status, detail, errors: extras.errors };
  }
}
