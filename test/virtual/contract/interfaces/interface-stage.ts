import { type CommandHost, runOn } from '@corral/cli/internal';
import { jest } from '@jest/globals';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const KEYS = `1:${Buffer.alloc(32, 7).toString('base64')}`;
const ALL = { namespace: '*', services: '*', locks: '*', failover: '*', sharding: '*' };

/** The grant of each token, by its name. */
const GRANTS = {
  ada: { role: 'writer', ...ALL },
  bob: { role: 'writer', ...ALL },
  root: { role: 'admin', ...ALL },
  guest: { role: 'reader', ...ALL },
  team: { role: 'writer', failover: 'shop-' },
  ci: { role: 'writer', namespace: 'prod' },
};

export const tokenOf = (name: string): string => `secret-of-${name}`;

function unavailable(): never {
  throw new Error('these commands start no process and probe nothing; CliStage runs those that do');
}

/** Two platforms with tokens and a key, and commands that run to their end. The command uses the other platform than HTTP and gRPC. */
export class InterfaceStage extends VirtualStage {
  readonly home = mkdtempSync(join(tmpdir(), 'corral-interfaces-'));
  /** The environment of a command that connects to the ensemble. It has the encryption keys of the platforms. */
  readonly direct: Environment = { CORRAL_SERVER: 'test-ensemble:2181', CORRAL_CONFIG_KEYS: KEYS };
  platform!: VirtualPlatform;
  #other!: VirtualPlatform;

  async start(): Promise<void> {
    const tokens = Object.entries(GRANTS).map(([name, grant]) => {
      return { name, sha256: createHash('sha256').update(tokenOf(name)).digest('hex'), grants: [grant] };
    });
    const [tokenFile, keyFile] = [join(this.home, 'tokens.yaml'), join(this.home, 'keys.txt')];
    writeFileSync(tokenFile, JSON.stringify({ tokens }));
    writeFileSync(keyFile, KEYS);
    const environment = { CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile, CORRAL_PLATFORM_CONFIG_KEY_FILE: keyFile };
    this.platform = await this.startPlatform(environment);
    this.#other = await this.startPlatform(environment);
  }

  /** Returns the environment of a command that connects through a platform, with the named token. */
  as(name: string | undefined): Environment {
    return { CORRAL_URL: this.#other.url, CORRAL_TOKEN: name && tokenOf(name) };
  }

  /** Ends the leader, and waits until another member leads and clients have had time to reconnect. */
  async killLeader(): Promise<void> {
    this.cluster.ensemble.restart();
    await this.sleep(3000);
  }

  /** Only one command may run at a time: it has the environment and the standard output of this process. */
  async corral(commandLine: readonly string[], environment: Environment): Promise<Ran> {
    const host = this.cluster.host();
    const printed = { stdout: '', stderr: '' };
    const commandHost: CommandHost = {
      clock: host.clock,
      random: host.random,
      transport: host.transport,
      createConnection: ({ host: address, port }) => this.cluster.network.connect(host, { address, port }),
      writeError: (text) => void (printed.stderr += text),
      processes: {
        start: unavailable,
        runToEnd: unavailable,
        inspect: unavailable,
        reapOrphans: unavailable,
        isForegroundJob: () => false,
        onSignals: () => () => undefined,
      },
      probes: { commandProbe: unavailable, grpcProbe: unavailable, httpProbe: unavailable, tcpProbe: unavailable },
      httpGet: unavailable,
      httpPost: unavailable,
      startGuard: unavailable,
    };
    const replaced = [
      jest.spyOn(process.stdout, 'write').mockImplementation((text) => Boolean((printed.stdout += String(text)))),
      jest.spyOn(console, 'error').mockImplementation((text) => void (printed.stderr += `${String(text)}\n`)),
    ];
    const before = process.env;
    process.env = { ...before, ...environment };
    try {
      const code = await this.wait(runOn(commandHost, commandLine));
      // A real command takes so long to exit and start that a lagging member has caught up.
      await this.sleep(1);
      return { code, ...printed };
    } finally {
      process.env = before;
      for (const each of replaced) each.mockRestore();
      this.cluster.crash(host);
    }
  }

  /** The output of a command that must succeed. Rejects with what it wrote to standard error. */
  async outputOf(commandLine: readonly string[], environment: Environment): Promise<string> {
    const { code, stderr, stdout } = await this.corral(commandLine, environment);
    if (code !== 0) throw new Error(`exit code ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  override async stop(): Promise<void> {
    await super.stop();
    rmSync(this.home, { recursive: true });
  }
}
