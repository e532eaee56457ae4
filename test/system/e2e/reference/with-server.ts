import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

const FREE_PORTS = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { port: 0 } }
`;

/** Runs a member and a platform while `read` uses their URLs. */
export async function withServer<T>(read: (member: string, platform: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-reference-'));
  writeFileSync(join(directory, 'corral.yaml'), FREE_PORTS);
  const server = new TestProcess(
    process.execPath,
    [join(repositoryRoot(), 'apps/cli/bin/corral.js'), 'serve', 'corral.yaml'],
    {
      cwd: directory,
      env: {},
    },
  );
  try {
    const [, member = ''] = await server.untilOutput(/admin pages at (http:\/\/[\d.:]+)\//);
    const [, platform = ''] = await server.untilOutput(/platform at (http:\/\/[\d.:]+),/);
    return await read(member, platform);
  } finally {
    await server.kill();
    rmSync(directory, { recursive: true });
  }
}
