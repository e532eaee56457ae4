import type { Facts } from '../facts.js';
import type { Finding } from '../finding.js';
import { settingName } from './setting-name.js';

/** `corral acl close` knows these. Others stand in its file, or stay as they are. */
const KNOWN_TREES: readonly string[] = ['/', '/corral', '/services', '/zookeeper'];
const PATHS_SHOWN_MAX = 5;

/** ACLs that let every client write. */
export function judgeTrees({ trees }: Facts): Finding[] {
  return trees
    .filter(({ openPaths }) => openPaths.length > 0)
    .map(({ isExposed, openPaths, place }) => ({
      severity: isExposed ? 'problem' : 'warning',
      where: `${place} (${shown(openPaths)})`,
      why: 'The ACLs let every client that can connect create, change and delete znodes.',
      fix: howToClose(openPaths),
    }));
}

/** The root of each environment is closed by a command of its own, because ACLs are derived for one root at a time. */
function howToClose(openPaths: readonly string[]): string {
  const roots = openPaths.flatMap((path) => /^(\/[^/]+)\/corral$/.exec(path)?.[1] ?? []);
  const others = openPaths.filter((path) => !roots.some((root) => path === root || path === `${root}/corral`));
  const atTop = others.every((path) => KNOWN_TREES.includes(path))
    ? 'corral acl close FILE'
    : 'corral acl close FILE, with your own trees below "paths" in FILE';
  const atRoots = roots.map((root) => `corral acl close FILE --server MEMBERS${root}`);
  return (others.length > 0 ? [atTop, ...atRoots] : atRoots).join('; ');
}

export function judgeMirrors({ openMirrors }: Facts): Finding[] {
  return openMirrors.map(({ root, where }) => ({
    severity: 'problem',
    where: `${where} (platform.spring.namespace)`,
    why: `The ACLs do not protect the Spring mirror at ${root}: readers can see the configuration, and services can change it.`,
    fix: `corral acl close FILE, with "springRoot: ${root}" in FILE`,
  }));
}

function shown(paths: readonly string[]): string {
  const more = paths.length - PATHS_SHOWN_MAX;
  return paths.slice(0, PATHS_SHOWN_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** Switches that weaken a server. */
export function judgeSettings({ settings, settingsFile: file }: Facts): Finding[] {
  return settings.flatMap(({ aclChecksSkipped, auditEnabled, isExposed, where }) => {
    const findings: Finding[] = [];
    if (aclChecksSkipped) {
      const fix = settingName(file, 'skipACL=no', 'security.aclChecksSkipped: false');
      findings.push({ severity: 'problem', where, why: 'ACLs are not checked: every client may do everything.', fix });
    }
    if (!auditEnabled && isExposed) {
      const fix = settingName(file, 'audit.enable=true', 'audit.enabled: true');
      const why = 'There is no audit log, so nothing will tell who changed or tried what.';
      findings.push({ severity: 'warning', where, why, fix });
    }
    return findings;
  });
}

/** Four-letter words tell strangers about the server and its clients. */
export function judgeWords({ placesWithAllWords, settingsFile: file }: Facts): Finding[] {
  return placesWithAllWords.map((place) => ({
    severity: 'warning',
    where: `${place} (four-letter words)`,
    why: 'All of them are answered: strangers see settings, clients and sessions, and some words cost much time.',
    fix: settingName(file, '4lw.commands.whitelist=srvr, ruok', 'fourLetterWords: [srvr, ruok]'),
  }));
}

/** Tokens that may do everything. */
export function judgeTokens({ adminTokens }: Facts): Finding[] {
  return adminTokens.map(({ file, name }) => ({
    severity: 'warning',
    where: `${file} ("${name}")`,
    why: 'The token has the role admin on "*": one stolen token is enough to change everything.',
    fix: `corral token create ${JSON.stringify(name)} --role ROLE, with the namespace and prefixes that it needs`,
  }));
}

export function judgePlainSecrets({ plainSecrets }: Facts): Finding[] {
  return plainSecrets.map(({ keys, scope }) => ({
    severity: 'warning',
    where: scope,
    // A publisher chooses these names, so they must not reach a terminal as control characters.
    why: `These look like secrets, and viewers and backups have them as plain text: ${keys.join(', ').replaceAll(/\p{Cc}/gu, '?')}.`,
    fix: `change each secret, and publish the new value, which is encrypted: corral config set ${scope} KEY=VALUE`,
  }));
}
