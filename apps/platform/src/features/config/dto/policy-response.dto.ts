import type { ApprovalList } from '@corral/api';
import type { Approval, ApprovalDetails, NamespacePolicy, RolloutSpec } from '@corral/live-config';
import {
  choice,
  type Fields,
  flag,
  list,
  map,
  optional,
  part,
  record,
  text,
  timeMs,
  whole,
} from '../../../core/openapi/schema.js';
import { documentDiff } from './document-response.dto.js';
import { documentChange } from './release-response.dto.js';
import { scope, stage } from './status-response.dto.js';

export const namespacePolicy = record<NamespacePolicy>('NamespacePolicy', 'The rules for all releases of a namespace', {
  strategies: map('Rollouts by name', part<RolloutSpec>('A rollout', { stages: list('One after the other', stage) })),
  requiredStrategy: optional(text('Every release is staged with this strategy', { example: 'canary' })),
  requireApproval: flag('Whether every change requires approval by a second identity'),
});

const fields: Fields<Approval> = {
  id: text('Names the proposal and its exact content'),
  scope,
  kind: choice('What it does', { release: '', removal: '' }),
  status: choice('Status', { pending: '', outdated: 'another release was made meanwhile', approved: '', rejected: '' }),
  base: whole('The release that it changes', { example: 12 }),
  author: text('Who proposed it', { example: 'ada' }),
  comment: text('Reason'),
  createdAtMs: timeMs('When it was proposed'),
  changes: list('What it does to documents', documentChange),
  schemas: list('The schemas that it adds, changes or removes', text('A document, or * for the merged tree')),
  decision: optional(
    part<NonNullable<Approval['decision']>>('The approval or rejection', {
      by: text('The authenticated identity', { example: 'token:bob' }),
      atMs: timeMs('When it was decided'),
      reason: optional(text('Of a rejection')),
      release: optional(whole('The release that the approval made', { example: 13 })),
    }),
  ),
};

export const approval = record<Approval>('Approval', 'A change that requires approval', fields);

export const approvalDetails = record<ApprovalDetails>(
  'ApprovalDetails',
  'A change that requires approval, with its diff',
  {
    ...fields,
    documents: list('Empty after the decision', documentDiff),
    schemaDiffs: list('The same for schemas', documentDiff),
  },
);

export const approvalList = record<ApprovalList>('ApprovalList', 'Pending and recently decided changes', {
  approvals: list('Newest first', approval),
});
