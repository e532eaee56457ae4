/** Three members, and a platform with tokens at each follower. The second platform has TLS with a private CA. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ProcessEnsemble } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { type Environment, outputOf } from './command-in-process.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

export const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');

const ALL = { namespace: '*', services: '*', locks: '*', failover: '*', sharding: '*' };

/** The grant of each token, by the token's name. */
const GRANTS = {
  ada: { role: 'writer', ...ALL },
  bob: { role: 'writer', ...ALL },
  root: { role: 'admin', ...ALL },
};

export const tokenOf = (name: string): string => `secret-of-${name}`;

export class ContractStage {
  readonly home = mkdtempSync(join(tmpdir(), 'corral-contract-'));
  ensemble!: ProcessEnsemble;
  platform!: PlatformProcess;
  tlsPlatform!: PlatformProcess;

  async start(): Promise<void> {
    // The commands are loaded before any session exists, because loading blocks this process, on a busy machine for longer than a session
    // lasts.
    for (const name of ['lock', 'service']) await outputOf([name, '--help'], {});
    this.ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    const leader = await this.ensemble.leader();
    const followers = this.ensemble.ids
      .filter((id) => id !== leader)
      .map((id) => `127.0.0.1:${this.ensemble.clientPort(id)}`);
    execFileSync(process.execPath, [CORRAL, 'init', '--production', this.#file('')]);
    const tokens = Object.entries(GRANTS).map(([name, grant]) => {
      return { name, sha256: createHash('sha256').update(tokenOf(name)).digest('hex'), grants: [grant] };
    });
    writeFileSync(this.#file('tokens.yaml'), JSON.stringify({ tokens }));
    this.platform = await this.#startPlatform(followers[0]!, {});
    this.tlsPlatform = await this.#startPlatform(followers[1]!, {
      CORRAL_PLATFORM_TLS_CERT_FILE: this.#file('platform/tls.pem'),
    });
  }

  /** Returns the environment in which the command uses this token. It connects through the platform with TLS while that one runs. */
  as(name: string | undefined): Environment {
    const CORRAL_URL = `${this.tlsPlatform.url},${this.platform.url}`;
    return { CORRAL_URL, CORRAL_TOKEN: name && tokenOf(name), CORRAL_CA_FILE: this.#file('ca/ca.pem') };
  }

  async stop(): Promise<void> {
    await Promise.all([this.platform?.stop('SIGKILL'), this.tlsPlatform?.stop('SIGKILL')]);
    await this.ensemble?.stop();
    rmSync(this.home, { recursive: true });
  }

  #file(name: string): string {
    return join(this.home, 'installation', name);
  }

  #startPlatform(member: string, more: Readonly<Record<string, string>>): Promise<PlatformProcess> {
    return PlatformProcess.start({
      commandLine: ['platform', '--server', member],
      environment: {
        ...ANY_PORTS,
        CORRAL_PLATFORM_AUTH_TOKEN_FILE: this.#file('tokens.yaml'),
        CORRAL_PLATFORM_CONFIG_KEY_FILE: this.#file('platform/keys.txt'),
        ...more,
      },
    });
  }
}
