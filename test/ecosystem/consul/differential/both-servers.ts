import { afterAll, beforeAll } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consul } from '../../../bench/consul.js';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';

const CONFIGURATION = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, consul: { enabled: true, port: 0 } }
`;

/** Runs a Consul and a Corral for the tests of the enclosing block. On both, the caller's node is `n1`. */
export class BothServers {
  /** Consul's address comes first. */
  addresses!: readonly [string, string];

  constructor() {
    let directory: string;
    let consul: Consul;
    let corral: PlatformProcess;
    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'corral-consul-differential-'));
      writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
      // By default, a changed output reaches Consul's catalog minutes later.
      consul = await Consul.start(directory, { node_name: 'n1', check_update_interval: '0s' });
      corral = await PlatformProcess.start({
        commandLine: ['serve', 'corral.yaml'],
        directory,
        environment: ANY_PORTS,
      });
      this.addresses = [consul.address, corral.consulAddress];
      // In Corral, a node exists only while it has an instance.
      await this.put('agent/service/register', { Name: 'anchor' });
    });
    afterAll(async () => {
      await Promise.all([consul.stop(), corral.stop()]);
      rmSync(directory, { recursive: true });
    });
  }

  send(address: string, path: string, init: RequestInit = {}): Promise<Response> {
    return fetch(`http://${address}/v1/${path}`, { ...init, headers: { 'X-Corral-Node': 'n1' } });
  }

  /** Resolves with both statuses. */
  put(path: string, body?: unknown): Promise<number[]> {
    const put = async (address: string): Promise<number> => {
      const response = await this.send(address, path, { method: 'PUT', body: JSON.stringify(body) });
      await response.text();
      return response.status;
    };
    return Promise.all(this.addresses.map(put));
  }
}
