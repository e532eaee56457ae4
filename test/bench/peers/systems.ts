/** The servers that `peers` compares. Each is one process with empty data, and syncs every write before it acknowledges it. */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';
import { takeFreePorts } from '../../harness/free-ports.js';
import { repositoryRoot } from '../../harness/repository.js';
import { Consul } from '../consul.js';
import { corralProgram } from '../corral-program.js';
import type { PeerSystem } from '../rows.js';

const TOOLS = process.env['CORRAL_PEERS'] ?? join(tmpdir(), 'corral-peers');
const ETCD_PORTS = { first: 26_200, last: 26_299 };

/** All requests come from one caller. The platform still checks that caller's rate limits, but they are too high to be reached. */
const CORRAL_CONFIGURATION = `clients: { port: 0 }
admin: { port: 0 }
platform:
  enabled: true
  http: { port: 0 }
  grpc: { port: 0 }
  limits: { readsPerSecondMax: 1000000, writesPerSecondMax: 1000000 }
`;

export interface RunningSystem {
  /** The HTTP and gRPC endpoints, each as `address:port`. */
  readonly http: string;
  readonly grpc: string;
  /** The address at which Corral serves Consul's API, if it does. */
  readonly consul?: string | undefined;
  readonly pid: number;
  stop(): Promise<unknown>;
}

/** Builds a package of the generator's module, which takes minutes the first time. @returns the program */
export function buildGo(name: string, goPackage: string): string {
  const program = join(TOOLS, name);
  execFileSync('go', ['build', '-buildvcs=false', '-ldflags=-s -w', '-o', program, goPackage], {
    cwd: join(repositoryRoot(), 'test/bench/peers/generator'),
    env: { ...process.env, CGO_ENABLED: '0' },
    stdio: 'inherit',
  });
  return program;
}

/** The member and the platform share the process, so its figures cover both. */
async function startCorral(
  directory: string,
  nodeArguments: readonly string[],
  servesConsul = false,
): Promise<RunningSystem> {
  writeFileSync(
    join(directory, 'corral.yaml'),
    `${CORRAL_CONFIGURATION}  consul: { enabled: ${servesConsul}, port: 0 }\n`,
  );
  const commandLine = ['serve', 'corral.yaml'];
  const platform = await PlatformProcess.start({ commandLine, directory, nodeArguments, mainFile: corralProgram() });
  const { url, grpcAddress: grpc, pid } = platform;
  const consul = servesConsul ? platform.consulAddress : undefined;
  return { http: new URL(url).host, grpc, consul, pid, stop: () => platform.stop() };
}

async function startBareNode(directory: string, args: readonly string[]): Promise<RunningSystem> {
  const program = join(import.meta.dirname, 'bare-server.js');
  const child = new TestProcess(process.execPath, [program, ...args], {
    cwd: directory,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ports = (await child.untilOutput(/.+\n/))[0].trim();
  const [http = '', grpc = ''] = ports.split(' ').map((port) => `127.0.0.1:${port}`);
  return { http, grpc, pid: child.pid, stop: async () => void (await child.kill()) };
}

async function startEtcd(directory: string): Promise<RunningSystem> {
  const built = join(TOOLS, 'etcd');
  const program = existsSync(built) ? built : buildGo('etcd', 'go.etcd.io/etcd/server/v3');
  const [address = '', peerAddress] = (await takeFreePorts(ETCD_PORTS, 2)).map((port) => `127.0.0.1:${port}`);
  const [client, peer] = [`http://${address}`, `http://${peerAddress}`];
  const urls = ['--listen-client-urls', client, '--advertise-client-urls', client, '--listen-peer-urls', peer];
  const member = ['--initial-advertise-peer-urls', peer, '--initial-cluster', `default=${peer}`];
  // With a port of its own for HTTP, as etcd recommends for production, gRPC shares its port with nothing.
  const http = `127.0.0.1:${(await takeFreePorts(ETCD_PORTS, 1)).join()}`;
  const child = new TestProcess(program, [...urls, ...member, '--listen-client-http-urls', `http://${http}`], {
    cwd: directory,
    stdio: 'ignore',
  });
  try {
    await until(
      'etcd is healthy',
      () => fetch(`http://${http}/health`),
      ({ ok }) => ok,
    );
  } catch (error) {
    await child.kill();
    throw error;
  }
  return { http, grpc: address, pid: child.pid, stop: async () => void (await child.kill()) };
}

async function startConsul(directory: string): Promise<RunningSystem> {
  const consul = await Consul.start(directory);
  return { http: consul.address, grpc: '', pid: consul.pid, stop: () => consul.stop() };
}

/** `nodeArguments` and `servesConsul` are for Corral alone. */
export const START: Readonly<
  Record<
    PeerSystem,
    (directory: string, nodeArguments: readonly string[], servesConsul?: boolean) => Promise<RunningSystem>
  >
> = {
  corral: startCorral,
  node: (directory) => startBareNode(directory, []),
  nest: (directory) => startBareNode(directory, ['nest']),
  etcd: startEtcd,
  consul: startConsul,
};
