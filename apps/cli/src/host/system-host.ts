import { httpGet, httpPost, systemProcesses } from '@corral/run';
import { commandProbe, grpcProbe, httpProbe, tcpProbe } from '@corral/probes';
import { ownHostAddresses } from '@corral/recipes/internal';
import { HostClock } from '@corral/timing';
import type { ConnectionOptions } from '../ensemble/connection-options.js';
import { spawnGuard } from '../grants/spawn-guard.js';
import type { CommandHost } from './command-host.js';

/** Few commands use the parts that are getters. The bundle loads an import when it is first read, so the others start without them. */
const systemHost: CommandHost = {
  clock: HostClock.system,
  random: Math.random,
  get processes() {
    return systemProcesses;
  },
  get addresses() {
    return ownHostAddresses;
  },
  get httpGet() {
    return httpGet;
  },
  get httpPost() {
    return httpPost;
  },
  writeError: (text) => void process.stderr.write(text),
  get probes() {
    return { commandProbe, grpcProbe, httpProbe, tcpProbe };
  },
  startGuard: spawnGuard,
};

/** The host that a command runs on. */
export const hostOf = ({ commandHost }: ConnectionOptions): CommandHost => commandHost ?? systemHost;
