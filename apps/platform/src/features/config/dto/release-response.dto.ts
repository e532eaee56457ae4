import type { ReleaseList } from '@corral/api';
import type { AcknowledgementReport, ReleaseInfo, ReleaseResult } from '@corral/live-config';
import type { DocumentChangeInfo } from '@corral/live-config/internal';
import {
  always,
  choice,
  whole,
  flag,
  list,
  optional,
  part,
  record,
  text,
  timeMs,
} from '../../../core/openapi/schema.js';
import { documentInfo, documentKey } from './document-response.dto.js';

export const documentChange = record<DocumentChangeInfo>('DocumentChange', 'What a release did to a document', {
  ...documentKey,
  kind: choice('What it did', { added: '', changed: '', removed: '' }),
});

export const releaseInfo = record<ReleaseInfo>('Release', 'A release as the history shows it', {
  release: whole('Its number, from 1 within its scope', { example: 12 }),
  parent: whole('The release that it was made from; 0 for the first', { example: 11 }),
  author: text('Who made it', { example: 'ada' }),
  comment: text('Reason', { example: 'Autumn sale' }),
  createdAtMs: timeMs('When it was made'),
  rollbackOf: optional(whole('The release that it repeats, when it is a rollback', { example: 10 })),
  withdrawn: optional(text('Only in the history: why it was taken back', { example: 'rolled back by release 13' })),
  staged: optional(always('It began as a rollout')),
  source: optional(
    part<NonNullable<ReleaseInfo['source']>>('It was applied from a folder', {
      plan: text('The hash of the plan'),
      commit: optional(text('The commit of the folder')),
    }),
  ),
  approvedBy: optional(text('The second identity', { example: 'token:bob' })),
  emergency: optional(always('An emergency rollback, which skipped the policy of the namespace')),
  changes: list('What it did to documents', documentChange),
  documents: list('All of its documents', documentInfo),
  schemas: list('The documents that have a schema; * for the merged tree', text('A document', { example: 'discount' })),
});

export const releaseList = record<ReleaseList>('ReleaseList', 'A part of the history', {
  releases: list('Newest first', releaseInfo),
});

export const acknowledgementReport = record<AcknowledgementReport>(
  'AcknowledgementReport',
  'Who has applied a release',
  {
    summary: text('The same in words, with what to do when instances have refused it', {
      example: 'release 12 of shop/pricing is applied by 20 of 20 subscribers',
    }),
    release: whole('The release', { example: 12 }),
    subscribers: whole('Live subscribers that are meant to see it', { example: 20 }),
    acknowledged: whole('Those that have applied it', { example: 19 }),
    reached: flag('Whether as many as were asked for have applied it; all, when no share was named'),
    lagging: list('Who has not answered, at most 100 of them', text('An instance', { example: 'pricing-1' })),
    failed: list(
      'Who has refused it, at most 100 of them',
      part<AcknowledgementReport['failed'][number]>('A refusal', {
        instanceId: text('An instance', { example: 'pricing-2' }),
        error: text('Reason', { example: 'discount.percent must be at most 50' }),
      }),
    ),
    rollbackTo: optional(whole('The newest release that instances still have which refused this one', { example: 11 })),
    laggingCount: whole('How many have not answered'),
    failedCount: whole('How many have refused it'),
  },
);

export const releaseResult = record<ReleaseResult>('ReleaseResult', 'The result of publishing', {
  release: releaseInfo,
  acknowledgement: optional(acknowledgementReport),
});
