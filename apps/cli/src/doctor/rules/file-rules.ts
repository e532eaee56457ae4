import type { Facts, FaultFacts } from '../facts.js';
import type { Finding } from '../finding.js';

const DAY_MS = 86_400_000;
const RENEWAL_DAYS = 30;

const UNREADABLE = ['EACCES', 'EPERM'];
const MISSING = ['ENOENT', 'EISDIR', 'ENOTDIR'];

const EFFECTS: Readonly<Record<FaultFacts['effect'], string>> = {
  'no-start': 'The server cannot start',
  'no-login': 'Logins fail',
  'no-audit': 'Audit events are lost',
  'no-access': 'Requests fail',
};
const GRANT_ACCESS = 'restore the credentials, or add their identity to the admins of "corral acl close FILE --apply"';

/** Settings and files that a server cannot use. */
export function judgeFaults({ faults }: Facts): Finding[] {
  return faults.map(({ cause, code, effect, where }) => ({
    severity: 'problem',
    where,
    why: `${EFFECTS[effect]}: ${cause}`,
    fix: effect === 'no-access' ? GRANT_ACCESS : remedyOf(code),
  }));
}

function remedyOf(code = ''): string {
  if (UNREADABLE.includes(code)) return "let the server's user read the file, and run corral doctor as that user";
  if (MISSING.includes(code)) return 'restore the file, or correct its path in the setting';
  return 'correct the file or the setting, or restore the file from a backup';
}

/** Files with secrets and data. */
export function judgeFiles({ files }: Facts): Finding[] {
  return files
    .filter(({ isOpenToOthers }) => isOpenToOthers)
    .map(({ content, isDirectory, path }) => ({
      severity: 'problem',
      where: path,
      why: `All users of this machine can read ${content}.`,
      fix: `chmod ${isDirectory ? '700' : '600'} ${path}`,
    }));
}

/** Certificates of servers. */
export function judgeCertificates({ certificates }: Facts, nowMs: number): Finding[] {
  return certificates.flatMap(({ expiresAtMs, unnamedHosts, validFromMs = 0, where }) => {
    const findings: Finding[] = [];
    const days = Math.floor((expiresAtMs - nowMs) / DAY_MS);
    const fix = 'put a renewed certificate in the same file; no restart is needed';
    if (expiresAtMs <= nowMs) {
      findings.push({ severity: 'problem', where, why: 'The certificate has expired, and clients reject it.', fix });
    } else if (validFromMs > nowMs) {
      const why = 'The certificate is not yet valid, and clients reject it.';
      findings.push({ severity: 'problem', where, why, fix: `correct this machine's clock, or ${fix}` });
    } else if (days < RENEWAL_DAYS) {
      const why = `The certificate expires in ${days} days, and clients will reject it then.`;
      findings.push({ severity: 'warning', where, why, fix });
    }
    if (unnamedHosts.length > 0) {
      const why = `The certificate does not name ${unnamedHosts.join(', ')}, so others reject it there.`;
      findings.push({ severity: 'problem', where, why, fix: 'issue one with the host as subjectAltName' });
    }
    return findings;
  });
}
