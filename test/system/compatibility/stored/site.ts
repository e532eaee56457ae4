import { expect } from '@jest/globals';
import { Client } from '@corral/client';
import { startCorral, TestProcess } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import { type Release, serverFlagOf } from '../releases.js';
import { NAME } from '../service-data.js';

export const CLOSED_ADDRESS = '127.0.0.1:28599';

/** A directory, and the server and the platform that run on it. */
export class Site {
  readonly ends: (() => unknown)[] = [];
  directory!: string;
  client!: Client;
  hosts!: string;
  url!: string;

  /** Returns the function that ends the server. */
  async startServer(
    mainFile?: string,
    directory = this.directory,
  ): Promise<(signal: NodeJS.Signals) => Promise<unknown>> {
    const server = await startCorral({ directory, mainFile });
    this.ends.push(() => server.stop('SIGKILL'));
    this.hosts = `127.0.0.1:${server.clientPort}`;
    const client = (this.client = await Client.connect(this.hosts));
    this.ends.push(() => client.close());
    return (signal) => client.close().then(() => server.stop(signal));
  }

  /** Starts today's platform, or that of a release. */
  async startPlatform(
    old?: { readonly release: Release; readonly mainFile: string },
    environment: Record<string, string> = ANY_PORTS,
  ): Promise<PlatformProcess> {
    const commandLine = ['platform', old === undefined ? '--server' : serverFlagOf(old.release), this.hosts];
    const platform = await PlatformProcess.start({ mainFile: old?.mainFile, commandLine, environment });
    this.ends.push(() => platform.stop('SIGKILL'));
    this.url = platform.url;
    return platform;
  }

  /** Resolves with the body. @throws Error if the platform refuses the request */
  async send(method: string, path: string, body?: object): Promise<unknown> {
    const json = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    const response = await fetch(`${this.url}/v1/${path}`, { method, ...json });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text === '' ? undefined : JSON.parse(text);
  }

  untilMatches(path: string, expected: object): Promise<unknown> {
    const read = async (): Promise<unknown> => {
      const seen = await this.send('GET', path);
      expect({ seen }).toMatchObject({ seen: expected });
      return seen;
    };
    return until(`${path} matches`, read, () => true);
  }

  /** Runs Node.js to its end, and resolves with what it prints. @throws Error if it fails */
  async run(args: readonly string[], environment: Record<string, string> = {}): Promise<string> {
    const program = new TestProcess(process.execPath, args, { cwd: this.directory, environment });
    if ((await program.ended(60_000)).code !== 0) throw new Error(`${program.title} failed: ${program.output}`);
    return program.stdout;
  }

  runCaller(file: string, url: string): Promise<string> {
    const variables = { CORRAL_CONFIG: `${NAME}/cart`, CORRAL_PROFILES: 'eu', CORRAL_LOCAL_COPY: 'caller-copy' };
    return this.run([file], { ...variables, CORRAL_URL: url });
  }

  unconnectedClient(): Client {
    const client = new Client({ connect: CLOSED_ADDRESS, logger: () => undefined }).start();
    this.ends.push(() => client.close());
    return client;
  }
}
