/** docs/reference/metrics.md, from what a running member and platform expose. */
import { withServer } from './with-server.js';

const INTRODUCTION = `Members serve Prometheus metrics at \`/metrics\` on the admin port, and platforms on their HTTP port. A platform in a member's process also serves that member's metrics, at \`/metrics/member\`. The standard \`process_*\` and \`nodejs_*\` metrics are omitted here. See [Monitoring](../operations/monitoring.md) for alerts and dashboards.`;

export function metricsReference(): Promise<string> {
  return withServer(async (member, platform) =>
    [INTRODUCTION, '## Member', await tableOf(member), '## Platform', await tableOf(platform)].join('\n\n'),
  );
}

async function tableOf(url: string): Promise<string> {
  const text = await (await fetch(`${url}/metrics`)).text();
  const rows = [...text.matchAll(/^# HELP (corral_\w+) (.*)\n# TYPE \1 (\w+)$/gm)].map(
    ([, name = '', help = '', type = '']) => `| \`${name}\` | ${type} | ${help.replace(/\.$/, '')} |`,
  );
  if (rows.length === 0) throw new Error(`${url}/metrics has no metrics of Corral`);
  return ['| Metric | Type | Description |', '| --- | --- | --- |', ...rows.sort()].join('\n');
}
