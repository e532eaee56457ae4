import type { ContenderInfo, HoldersState, NameList } from '@corral/api';
import { list, part, record, type Schema, text, whole } from '../../../core/openapi/schema.js';
import type { EventKind } from '../../../transport/http/openapi/response.decorators.js';

const contender: Schema<ContenderInfo> = part<ContenderInfo>('A process', {
  id: text('How it calls itself', { example: 'report-job at host-7' }),
  token: whole('Its fencing token, once it holds', { example: 4_294_967_310 }),
});

export const holdersState = record<HoldersState>('HoldersState', 'Who holds something, and who waits for it', {
  name: text('The lock, semaphore or election', { example: 'nightly-report' }),
  revision: text('Revision, valid on every platform'),
  holders: list('One of a lock; of an election the leader; of a semaphore as many as it has permits', contender),
  waiting: list('In the order of their turns', contender),
});

/** What a watch of something that is held sends. */
export const holdersEvents: readonly EventKind[] = [
  { event: 'full', description: 'All holders, and who waits', data: holdersState },
];

export const nameList = record<NameList>('NameList', 'What there is that you may read', {
  names: list('In alphabetical order', text('A name', { example: 'nightly-report' })),
});
