import { httpGet, httpPost, systemProcesses } from '@corral/run';
import { commandProbe, grpcProbe, httpProbe, tcpProbe } from '@corral/probes';
import { ownHostAddresses } from '@corral/recipes/internal';
import { HostClock } from '@corral/timing';
import type { ConnectionOptions } from '../ensemble/connection-options.js';
import { spawnGuard } from '../grants/spawn-guard.js';
import type { CommandHost } from './command-host.js';

const systemHost: CommandHost = {
  clock: HostClock.system,
  random: Math.random,
  processes: systemProcesses,
  addresses: ownHostAddresses,
  httpGet,
  httpPost,
  writeError: (text) => void process.stderr.write(text),
  probes: { commandProbe, grpcProbe, httpProbe, tcpProbe },
  startGuard: spawnGuard,
};

/** The host that a command runs on. */
export const hostOf = ({ commandHost }: ConnectionOptions): CommandHost => commandHost ?? systemHost;
