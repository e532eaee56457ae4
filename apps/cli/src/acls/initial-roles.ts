import { Client } from '@corral/client';
import { type CoordinatorConfig, type StartCompanion, stdoutLineLogger } from '@corral/coordinator';
import { describeError, silentLogger } from '@corral/primitives';
import { HostClock, keepTrying } from '@corral/timing';
import { readTextFile } from '../read-text-file.js';
import { readAccessFile } from './access-file.js';
import { closeNewTree } from './change-acls.js';

/** Lets a member close its tree as soon as its ensemble has a quorum. The files are read at once. @throws ConfigurationError, CommandFailedError */
export function withInitialRoles(
  { initialRolesAuthFile, initialRolesFile }: CoordinatorConfig,
  startPlatform: StartCompanion | undefined,
): StartCompanion {
  const roles = readAccessFile(initialRolesFile!);
  const auth = initialRolesAuthFile && readTextFile(initialRolesAuthFile).trim();
  const logger = stdoutLineLogger('info').component('acl');
  return async (member) => {
    const { connect, tls } = member;
    const client = new Client({ connect, auth, tls, followMembers: false, logger: silentLogger });
    const stop = new AbortController();
    const log = (error: unknown): void =>
      logger('warn', 'failed to apply the initial roles, will retry', { cause: describeError(error) });
    const closing = keepTrying({ timers: HostClock.system, signal: stop.signal, pauseMs: 250, log }, async () => {
      await client.connected({ signal: stop.signal });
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
