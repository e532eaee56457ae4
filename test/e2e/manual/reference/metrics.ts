/** docs/metrics.md, from what a running member and platform expose. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

const INTRODUCTION = `Members serve Prometheus metrics at \`/metrics\` on the admin port, and platforms on their HTTP port. The standard \`process_*\` and \`nodejs_*\` metrics are omitted here. See [Monitoring](monitoring.md) for alerts and dashboards.`;

const FREE_PORTS = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { port: 0 } }
`;

export async function metricsReference(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-metrics-'));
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
    return [INTRODUCTION, '## Member', await tableOf(member), '## Platform', await tableOf(platform)].join('\n\n');
  } finally {
    await server.kill();
    rmSync(directory, { recursive: true });
  }
}

async function tableOf(url: string): Promise<string> {
  const text = await (await fetch(`${url}/metrics`)).text();
  const rows = [...text.matchAll(/^# HELP (corral_\w+) (?!Deprecated:)(.*)\n# TYPE \1 (\w+)$/gm)].map(
    ([, name = '', help = '', type = '']) => `| \`${name}\` | ${type} | ${help.replace(/\.$/, '')} |`,
  );
  if (rows.length === 0) throw new Error(`${url}/metrics has no metrics of Corral`);
  return ['| Metric | Type | Description |', '| --- | --- | --- |', ...rows.sort()].join('\n');
}
