import { type StartCompanion, stdoutLineLogger } from '@corral/coordinator';
import { lookup } from 'node:dns/promises';
import { stringify } from 'yaml';
import { HOST_SETTINGS_FILE } from '../../start/program.js';
import { ClusterDirectory } from '../cluster-directory.js';
import { type ClusterHost, deriveSecret, identityOf } from '../cluster.js';
import { directVariables } from '../environment.js';
import { runBackupSchedule } from './backup-schedule.js';
import { certifyHost, HostKeeper } from './host-keeper.js';
import { hostSettings, mergeSettings, parseOwnSettings } from './host-settings.js';

const HEADING = '# Each start writes this file anew. Put your own settings into ../settings.yaml.\n';

export interface PreparedHost {
  /** The corral.yaml of the host's member and platform. */
  readonly file: string;
  /** Adds the upkeep of the host to its platform. */
  readonly around: (startPlatform: StartCompanion | undefined) => StartCompanion;
}

/** Derives all that a host's server reads from its directory, wherever that has been copied to. @throws CommandFailedError */
export async function prepareHost(path: string): Promise<PreparedHost> {
  const directory = new ClusterDirectory(path);
  const self = directory.readRecord<ClusterHost>(
    'host.json',
    'name a zoo.cfg, a corral.yaml, or a directory that "corral cluster" has written below hosts/',
  );
  const cluster = directory.readCluster();
  const { backup, overrides } = parseOwnSettings(
    directory.pathOf('settings.yaml'),
    directory.read('settings.yaml') ?? '',
  );
  const addresses = await lookup(self.host, { all: true }).catch(() => []);
  const settings = hostSettings(
    directory,
    cluster,
    self,
    addresses.some(({ family }) => family === 6),
  );
  await certifyHost(directory, cluster, self);
  directory.write('generated/ensemble-secret', `${deriveSecret(cluster, 'ensemble')}\n`);
  directory.write('generated/platform.auth', `${identityOf(cluster, 'platform').credentials}\n`);
  directory.write(
    HOST_SETTINGS_FILE,
    HEADING + stringify(mergeSettings(settings, overrides), { aliasDuplicateObjects: false }),
  );
  return {
    file: directory.pathOf(HOST_SETTINGS_FILE),
    around: (startPlatform) => async (member) => {
      const logger = stdoutLineLogger('info').component('cluster');
      const keeper = new HostKeeper(directory, self, logger);
      await keeper.start();
      // A host whose platform cannot start must not take another one's place.
      const platform = await startPlatform?.(member).catch(async (error: unknown) => {
        await keeper.close();
        throw error;
      });
      const stop = new AbortController();
      void keeper.run();
      void runBackupSchedule(
        backup,
        directVariables(directory.path, [self.host], identityOf(cluster, 'operator')),
        logger,
        stop.signal,
      );
      return {
        close: async () => {
          stop.abort();
          await Promise.all([keeper.close(), platform?.close()]);
        },
      };
    },
  };
}
