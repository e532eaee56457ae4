/** The row of what users wait for: commands, flags, calls by name, starts, jobs and a server at rest. The scripts are in `waits/`. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '../harness/repository.js';
import type { BenchOptions } from './options.js';
import type { Figure } from './table.js';

const run = promisify(execFile);
const SCRIPTS_WITH_PEERS = ['commands', 'values', 'calls', 'starts', 'locks', 'idle'];
const SCRIPTS = ['command-start', 'features', ...SCRIPTS_WITH_PEERS];
const PEER_PACKAGES = ['axios', '@nestjs/axios', '@nestjs/config', 'etcd3'];

export async function measureWaits(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const root = repositoryRoot();
  const peers = process.env['CORRAL_WAIT_PEERS'] ?? join(tmpdir(), 'corral-wait-peers');
  const scripts = process.env['CORRAL_WAITS']?.split(',') ?? SCRIPTS;
  if (scripts.some((script) => SCRIPTS_WITH_PEERS.includes(script))) await installPeers(peers);
  const env = { ...process.env, PEERS_HOME: peers, ROUNDS: String(options.rounds) };
  const figures: Figure[] = [];
  for (const script of scripts) {
    progress(`waits: ${script}`);
    // A network of its own keeps the peers and the probes on loopback.
    const offline = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
    const { stdout } = await run(
      'unshare',
      [...offline, process.execPath, join(root, `test/bench/waits/${script}.mjs`), root],
      { env },
    );
    for (const line of stdout.trim().split('\n')) {
      const figure = JSON.parse(line) as Figure;
      figures.push({ ...figure, apache: undefined, goal: figure.goal });
    }
  }
  return figures;
}

async function installPeers(peers: string): Promise<void> {
  if (!existsSync(join(peers, 'bin')))
    await run('micromamba', ['create', '-qy', '-p', peers, '-c', 'conda-forge', 'etcd', 'consul']);
  if (!existsSync(join(peers, 'npm')))
    await run('npm', ['install', '--prefix', join(peers, 'npm'), '--legacy-peer-deps', ...PEER_PACKAGES]);
}
