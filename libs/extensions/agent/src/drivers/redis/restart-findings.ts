import { unlessUnreadable } from '@corral/run';
import { readFileSync } from 'node:fs';
import type { Finding } from '../../findings.js';
import { ConfigFile } from './config-file.js';
import type { Profile } from './profile.js';
import { USER_PREFIX } from './standby-users.js';

/** What the files of a running server would do at its next start. Files that the agent cannot read, as in another container, give no findings. */
export function restartFindings(
  { info, settings }: Omit<Profile, 'users'>,
  configFile: string | undefined,
  passwords: readonly string[],
): Finding[] {
  const config = unlessUnreadable(() => new ConfigFile(configFile ?? info.configFile));
  const acl = unlessUnreadable(() => readFileSync(settings.aclfile, 'utf8')) ?? '';
  const path = config?.paths[0] ?? '';
  const texts: string[] = [];
  const userLines = config?.directives.filter(([name]) => name === 'user') ?? [];
  const hasSavedUsers =
    userLines.some(([, user]) => user?.startsWith(USER_PREFIX)) || acl.includes(`user ${USER_PREFIX}`);
  // The agent itself starts a server as a replica without a link, from which no other server can copy.
  if (configFile === undefined && hasSavedUsers) {
    texts.push(
      `the users ${USER_PREFIX}* are saved in ${settings.aclfile || path}, so the standbys could copy from this server after it has restarted empty; remove them from the file`,
    );
  }
  if (config !== undefined && configFile === undefined && config.get('replicaof', 'slaveof') === undefined)
    texts.push(
      `after a restart Redis would accept writes until the agent demotes it; add replicaof 127.0.0.1 0 to ${path}`,
    );
  const saved = config?.get('requirepass');
  const usesRequirepass = settings.aclfile === '' && userLines.length === 0;
  if (saved && usesRequirepass && !passwords.includes(saved))
    texts.push(
      `requirepass in ${path} is not the password in redis.passwordFile, so the agent could not log in after a restart; update it`,
    );
  return texts.map((text) => ({ kind: 'warning', text }));
}
