/** What a running member and platform say about themselves: the OpenAPI document and the names of metrics. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PlatformProcess } from '../../e2e/platform/platform-process.js';
import { type OpenApiDocument, readOpenApi } from './openapi.js';
import { Surface } from './surface.js';

const FREE_PORTS = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { port: 0 } }
`;

export async function readServers(root: string): Promise<{ readonly http: Surface; readonly metrics: Surface }> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-surface-'));
  writeFileSync(join(directory, 'corral.yaml'), FREE_PORTS);
  const mainFile = join(root, 'apps/cli/dist/main.js');
  const server = await PlatformProcess.start({ mainFile, commandLine: ['serve', 'corral.yaml'], directory });
  try {
    const [, memberUrl = ''] = /admin pages at (http:\/\/[\d.:]+)/.exec(server.output) ?? [];
    const metrics = new Surface();
    for (const [program, url] of Object.entries({ member: memberUrl, platform: server.url })) {
      const text = await (await fetch(`${url}/metrics`)).text();
      for (const [, name = '', type = ''] of text.matchAll(/^# TYPE (corral_\w+) (\w+)$/gm))
        metrics.add(`${program} ${name}`, [type]);
    }
    const document = (await (await fetch(`${server.url}/openapi.json`)).json()) as OpenApiDocument;
    return { http: readOpenApi(document), metrics };
  } finally {
    await server.stop('SIGKILL');
    rmSync(directory, { recursive: true });
  }
}
