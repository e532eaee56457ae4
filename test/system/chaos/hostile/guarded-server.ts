/** A server with a platform and tokens, as an operator would run it, for attacks on its ports. */
import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';

/** The grants of each token; the token of `shop` is `token-of-shop`. */
export type Tokens = Readonly<Record<string, readonly object[]>>;

/** A token file with these tokens. */
export function tokenFileOf(tokens: Tokens): string {
  const entries = Object.entries(tokens).map(([name, grants]) => {
    const sha256 = createHash('sha256').update(`token-of-${name}`).digest('hex');
    return `  - { name: ${name}, sha256: ${sha256}, grants: ${JSON.stringify(grants)} }\n`;
  });
  return `tokens:\n${entries.join('')}`;
}

/** A coordinator and a platform in one process. */
export class GuardedServer {
  private constructor(
    readonly process: PlatformProcess,
    private readonly directory: string,
  ) {}

  /** `platform` holds more settings for the `platform:` section, as lines of YAML that are indented by two spaces. */
  static async start(tokens: Tokens, platform = ''): Promise<GuardedServer> {
    const directory = await mkdtemp(join(tmpdir(), 'corral-attacked-'));
    await writeFile(join(directory, 'tokens.yaml'), tokenFileOf(tokens));
    await writeFile(
      join(directory, 'corral.yaml'),
      'clients: { port: 0 }\nadmin: { port: 0 }\nplatform:\n  enabled: true\n  audit: { enabled: true }\n  auth: { tokenFile: tokens.yaml }\n' +
        platform,
    );
    const commandLine = ['serve', 'corral.yaml'];
    return new GuardedServer(
      await PlatformProcess.start({ commandLine, directory, environment: ANY_PORTS }),
      directory,
    );
  }

  /** Where the admin pages are. */
  get adminUrl(): string {
    return /admin pages at (http:\/\/[^/]+)/.exec(this.process.output)?.[1] ?? '';
  }

  /** The events in the platform's audit log. */
  async auditEvents(): Promise<Record<string, unknown>[]> {
    const directory = join(this.directory, 'data/audit');
    const names = (await readdir(directory)).filter((name) => name.startsWith('platform-'));
    const texts = await Promise.all(names.map((name) => readFile(join(directory, name), 'utf8')));
    const lines = texts.flatMap((text) => text.split('\n').slice(0, -1));
    return lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  }

  http(name?: string): HttpApi {
    return new HttpApi(this.process.url, name === undefined ? undefined : `token-of-${name}`);
  }

  grpc(service: 'registry' | 'config', name?: string): GrpcApi {
    const file = `corral/${service}/v1/${service}.proto`;
    const token = name === undefined ? undefined : `token-of-${name}`;
    const full = `corral.${service}.v1.${service === 'config' ? 'Config' : 'Registry'}`;
    return new GrpcApi(this.process.grpcAddress, file, full, token);
  }

  async stop(): Promise<void> {
    await this.process.stop('SIGKILL');
    await rm(this.directory, { recursive: true, force: true });
  }
}
