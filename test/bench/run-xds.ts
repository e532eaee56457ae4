/** The row of the mesh: two servers, one with mutual TLS, each a coordinator and a platform in one process. The proxies are in a third. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PlatformProcess } from '../system/e2e/platform/platform-process.js';
import type { BenchOptions } from './options.js';
import { XDS_GOALS, XDS_PROXIES } from './rows.js';
import { runProgram } from './run-program.js';
import type { Figure } from './table.js';
import type { XdsProxiesResult } from './xds-proxies.js';

const SERVICES = 100;
const INSTANCES_PER_SERVICE = 100;

/** Any free ports, and no limit for one caller, since all proxies come from one address. */
const CONFIGURATION = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { port: 0 }, limits: { readsPerSecondMax: 0 } }
`;

/** Measures the row on Corral; there is nothing in Apache ZooKeeper to compare with. */
export async function measureXds(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const endpoints = SERVICES * INSTANCES_PER_SERVICE;
  progress(`changes of one of ${endpoints} endpoints, to ${XDS_PROXIES} proxies`);
  const home = mkdtempSync(join(options.directory, 'corral-bench-xds-'));
  const nodeArguments = ['--max-semi-space-size=32', ...options.nodeArguments];
  const identity = {
    CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
    CORRAL_CONFIG_KEYS: `k1:${randomBytes(32).toString('base64')}`,
  };
  const platforms: PlatformProcess[] = [];
  try {
    for (const environment of [{}, identity]) {
      const directory = mkdtempSync(join(home, 'server-'));
      writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
      platforms.push(
        await PlatformProcess.start({ commandLine: ['serve', 'corral.yaml'], directory, environment, nodeArguments }),
      );
    }
    const [result, secure] = await runProgram<[XdsProxiesResult, XdsProxiesResult]>('xds-proxies', [
      ...platforms.flatMap(({ clientPort, grpcAddress, pid }) => [
        `--grpc=${grpcAddress}`,
        `--connect=127.0.0.1:${clientPort}`,
        `--pid=${pid}`,
      ]),
      ...['--proxies', `${XDS_PROXIES}`, '--services', `${SERVICES}`, '--instances', `${INSTANCES_PER_SERVICE}`],
    ]);
    const figure = (title: string, unit: string, corral: number, goal?: Figure['goal']): Figure => ({
      title: `xDS, ${XDS_PROXIES.toLocaleString('en-US')} proxies, one of ${endpoints.toLocaleString('en-US')} endpoints changes: ${title}`,
      unit,
      corral,
      apache: undefined,
      goal,
    });
    return [
      figure('known to a proxy p50', 'ms', result.p50Ms),
      figure('known to a proxy p99', 'ms', result.p99Ms, XDS_GOALS.p99Ms),
      figure('resources sent to each', '', result.resourcesPerChange, XDS_GOALS.resources),
      figure('bytes sent to each', 'B', result.bytesPerChange),
      figure('server CPU for all of them', 'ms', result.cpuMsPerChange),
      figure('p50 with mutual TLS, relative', '%', (100 * secure.p50Ms) / result.p50Ms, XDS_GOALS.mutualTls),
      figure('p99 with mutual TLS, relative', '%', (100 * secure.p99Ms) / result.p99Ms, XDS_GOALS.mutualTls),
      figure('bytes sent to each with mutual TLS', 'B', secure.bytesPerChange),
      figure('server CPU with mutual TLS', 'ms', secure.cpuMsPerChange),
    ];
  } finally {
    await Promise.all(platforms.map((platform) => platform.stop()));
    rmSync(home, { recursive: true, force: true });
  }
}
