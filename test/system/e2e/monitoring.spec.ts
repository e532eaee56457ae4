/** Alerts and dashboards ask for metrics that a server has. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { AGENT_METRIC_NAMES } from '@corral/agent';
import { repositoryRoot } from '../../harness/repository.js';
import { ANY_PORTS, PlatformProcess } from './platform/platform-process.js';

const MONITORING = join(repositoryRoot(), 'config/monitoring');
const CONFIGURATION = 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n';
/** Only a platform with TLS or a failover agent has these metrics. */
const OTHERS = ['corral_platform_certificate_expiry_seconds', ...AGENT_METRIC_NAMES];

it('knows every metric of the alerts and the dashboards', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-monitoring-'));
  writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
  const commandLine = ['serve', 'corral.yaml'];
  const server = await PlatformProcess.start({ commandLine, directory, environment: ANY_PORTS });
  const admin = /admin pages at (http:\S+?)\/commands/.exec(server.output)?.[1];
  const pages = await Promise.all([admin, server.url].map(async (url) => (await fetch(`${url}/metrics`)).text()));
  await server.stop();
  rmSync(directory, { recursive: true });
  const known = new Set([...pages.join('\n').matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name));
  const dashboards = readdirSync(join(MONITORING, 'dashboards')).map((name) => `dashboards/${name}`);
  const asked = ['alerts.yml', ...dashboards].flatMap((file) => {
    const text = readFileSync(join(MONITORING, file), 'utf8');
    return [...text.matchAll(/\b(corral|process|nodejs)_[a-z0-9_]+/g)].map(([name]) => name);
  });
  expect(asked.length).toBeGreaterThan(40);
  const unknown = asked.filter((name) => !known.has(name.replace(/_(bucket|count|sum)$/, '')) && !known.has(name));
  expect([...new Set(unknown)].filter((name) => !OTHERS.includes(name))).toEqual([]);
});
