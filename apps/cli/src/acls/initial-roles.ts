import { Client, NoAuthError } from '@corral/client';
import { type CoordinatorConfig, type StartCompanion, stdoutLineLogger } from '@corral/coordinator';
import { describeError, silentLogger } from '@corral/primitives';
import { HostClock, keepTrying } from '@corral/timing';
import { readTextFile } from '../read-text-file.js';
import { type AccessRoles, parseAccessRoles, readAccessFile } from './access-file.js';
import { closeNewTree } from './change-acls.js';
import { makeIdentity } from './make-identity.js';

const NEW_TREE_MS_MAX = 600_000;

/** Lets a member close its tree as soon as its ensemble has a quorum. The files are read at once. @throws ConfigurationError, CommandFailedError */
export function withInitialRoles(
  { initialRolesAuthFile, initialRolesFile, superDigest }: CoordinatorConfig,
  startPlatform: StartCompanion | undefined,
): StartCompanion {
  const auth = initialRolesAuthFile && readTextFile(initialRolesAuthFile).trim();
  const roles = initialRolesFile === undefined ? rolesOf(auth!, superDigest) : readAccessFile(initialRolesFile);
  const logger = stdoutLineLogger('info').component('acl');
  return async (member) => {
    const { connect, tls } = member;
    const client = new Client({ connect, auth, tls, followMembers: false, logger: silentLogger });
    const stop = new AbortController();
    const log = (error: unknown): void =>
      logger('warn', 'failed to apply the initial roles, will retry', { cause: describeError(error) });
    const closing = keepTrying({ timers: HostClock.system, signal: stop.signal, pauseMs: 250, log }, async () => {
      await client.connected({ signal: stop.signal });
      if (initialRolesFile === undefined && (await isInUse(client))) return;
      if (await closeNewTree(client, roles)) logger('info', 'closed the tree with the initial roles');
    }).finally(() => client.close());
    const platform = await startPlatform?.(member);
    return {
      close: async () => {
        stop.abort();
        await Promise.all([client.close(), closing, platform?.close()]);
      },
    };
  };
}

/** Returns the roles of `corral init` without any service. @throws ConfigurationError unless the login is `digest:NAME:PASSWORD` */
function rolesOf(auth: string, superDigest: string | undefined): AccessRoles {
  const [, name, password] = /^digest:([^:]+):(.+)$/u.exec(auth) ?? [];
  const admins = name && [makeIdentity(name, password).entry, ...(superDigest ? [`digest:${superDigest}`] : [])];
  return parseAccessRoles('security.initialRolesAuthFile', { admins, failover: {}, sharding: {} });
}

/** Roles that nobody has written would lock out the clients of a tree that has been open for a while, as after an upgrade. */
async function isInUse(client: Client): Promise<boolean> {
  await client.sync();
  for (const name of await client.children('/')) {
    const stat = await client.exists(`/${name}`).catch((error: unknown) => {
      if (!(error instanceof NoAuthError)) throw error;
      return undefined;
    });
    if (name !== 'zookeeper' && (stat?.ctimeMs ?? 0) < HostClock.system.wallClockMs() - NEW_TREE_MS_MAX) return true;
  }
  return false;
}
