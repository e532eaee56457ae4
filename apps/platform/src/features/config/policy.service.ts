import type { ApprovalList } from '@corral/api';
import { type Approval, type ApprovalDetails, ConfigStore, type NamespacePolicy } from '@corral/live-config';
import type { JournalAct } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { DEFAULTS } from '../../core/input/name.pipes.js';
import type { Call } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import type { Subject } from '../../core/security/access.js';
import { ConfigFeeds } from './config-feeds.js';
import { PolicyDto, RejectDto } from './dto/policy.dto.js';
import { onBehalfOf } from './release-request.js';

/** An approval validates and writes a release. */
const APPROVE_MS_MAX = 10_000;

const theNamespace = (namespace: string): Subject => ({ kind: 'namespace', namespace });
const act = (namespace: string, text: string): JournalAct => ({
  kind: 'application',
  name: `${namespace}/${DEFAULTS}`,
  text,
});

/** The policies of namespaces, and the approvals that they require. The library enforces both. */
@Injectable()
export class PolicyService {
  constructor(
    private readonly store: ConfigStore,
    private readonly feeds: ConfigFeeds,
    private readonly ensemble: Ensemble,
  ) {}

  @Operation({ role: 'reader', on: theNamespace })
  policy(_call: Call, namespace: string): Promise<NamespacePolicy> {
    return this.store.policy(namespace, { signal: this.ensemble.deadline() });
  }

  @Operation({
    role: 'admin',
    on: theNamespace,
    journal: (namespace: string, { requireApproval, requiredStrategy = 'none' }: PolicyDto) =>
      act(
        namespace,
        `set the policy: approval ${requireApproval ? 'required' : 'off'}, required strategy ${requiredStrategy}`,
      ),
  })
  setPolicy(_call: Call, namespace: string, policy: PolicyDto): Promise<NamespacePolicy> {
    return this.feeds.writing(this.store.setPolicy(namespace, { ...policy }, { signal: this.ensemble.deadline() }));
  }

  @Operation({ role: 'reader', on: theNamespace })
  async approvals(_call: Call, namespace: string): Promise<ApprovalList> {
    return { approvals: await this.store.approvals.list(namespace, { signal: this.ensemble.deadline() }) };
  }

  @Operation({ role: 'reader', on: theNamespace })
  approval(_call: Call, namespace: string, id: string): Promise<ApprovalDetails> {
    return this.store.approvals.get(namespace, id, { signal: this.ensemble.deadline() });
  }

  @Operation({
    role: 'writer',
    on: theNamespace,
    journal: (namespace: string, id: string) => act(namespace, `approved ${id}`),
  })
  approve({ caller }: Call, namespace: string, id: string): Promise<Approval> {
    const options = { ...onBehalfOf(caller), signal: this.ensemble.deadline(APPROVE_MS_MAX) };
    return this.feeds.writing(this.store.approvals.approve(namespace, id, options));
  }

  @Operation({
    role: 'writer',
    on: theNamespace,
    journal: (namespace: string, id: string) => act(namespace, `rejected ${id}`),
  })
  reject({ caller }: Call, namespace: string, id: string, { reason }: RejectDto): Promise<Approval> {
    const options = { ...onBehalfOf(caller), signal: this.ensemble.deadline() };
    return this.feeds.writing(this.store.approvals.reject(namespace, id, reason, options));
  }
}
