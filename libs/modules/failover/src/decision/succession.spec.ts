import { expect, it } from '@jest/globals';
import { replicatedSuccessor } from './decide.js';
import type { CandidateReport, GroupRecord } from './group-state.js';

const record: GroupRecord = { lastActive: { id: 'old', token: 5, sinceMs: 0, end: 'stopped' }, transitions: [] };

function standby(id: string, unready?: string): CandidateReport {
  const answer = { role: 'detached', detachedFrom: 5, position: { timeline: 1, offset: '100' }, acknowledges: true };
  const replication = { ...answer, condition: { unready } };
  return { id, priority: 0, changedAtMs: 0, replication } as CandidateReport;
}

it('breaks a tie between standbys for the one that is ready', () => {
  const candidates = [standby('a', 'it could not replicate'), standby('b')];
  expect(replicatedSuccessor({ candidates, contenders: [], record }, record, undefined)).toMatchObject({ id: 'b' });
});
