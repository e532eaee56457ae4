import type { Facts } from '../facts.js';
import { type Finding, sortBySeverity } from '../finding.js';
import { judgeCertificates, judgeFaults, judgeFiles } from './file-rules.js';
import { judgeMembers } from './member-rules.js';
import { judgeMesh } from './mesh-rules.js';
import { judgeNames } from './name-rules.js';
import { judgePorts, judgeQuorum } from './port-rules.js';
import {
  judgeMirrors,
  judgePlainSecrets,
  judgeSettings,
  judgeTokens,
  judgeTrees,
  judgeWords,
} from './setting-rules.js';

/** All findings, problems first. `nowMs` is the time since 1970. */
export function judge(facts: Facts, nowMs: number): Finding[] {
  const findings = [
    ...judgeFaults(facts),
    ...judgePorts(facts),
    ...judgeQuorum(facts),
    ...judgeTrees(facts),
    ...judgeMirrors(facts),
    ...judgeSettings(facts),
    ...judgeWords(facts),
    ...judgeFiles(facts),
    ...judgeCertificates(facts, nowMs),
    ...judgeTokens(facts),
    ...judgeMembers(facts),
    ...judgePlainSecrets(facts),
    ...judgeNames(facts),
    ...judgeMesh(facts),
  ];
  // A host is surveyed both as a server and as a member of its platform's ensemble.
  return sortBySeverity([...new Map(findings.map((each) => [`${each.where}\n${each.why}`, each])).values()]);
}
