/** The alerts for Prometheus, as its own tool checks and tests them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { takeFreePorts, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, type Requirement } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';

const directory = join(repositoryRoot(), 'config/monitoring');
const promtool = (...args: string[]): string =>
  execFileSync('promtool', args, { cwd: directory, encoding: 'utf8', stdio: 'pipe' });

const needsPromtool: Requirement = () => {
  try {
    promtool('--version');
    return undefined;
  } catch {
    return 'promtool is missing (Debian: apt-get install prometheus)';
  }
};

describeWith('the alerts', [needsPromtool], () => {
  it('are valid, and fire when they should', () => {
    expect(promtool('check', 'rules', 'alerts.yml')).toContain('SUCCESS');
    expect(promtool('test', 'rules', 'alerts.test.yml')).toContain('SUCCESS');
  });
});

it('holds the warnings of a lost host back until its critical alert can mute them', () => {
  const read = (file: string): unknown => parse(readFileSync(join(directory, file), 'utf8'));
  const { groups } = read('alerts.yml') as { groups: { rules: { alert: string; for: string }[] }[] };
  const { route } = read('alertmanager.yml') as { route: { routes?: { matchers: string[]; group_wait: string }[] } };
  const minutesOf = (name: string): number => parseInt(groups[0]!.rules.find(({ alert }) => alert === name)!.for);
  for (const name of ['CorralMemberDown', 'CorralPlatformDown']) {
    const held = route.routes?.find(({ matchers }) => new RegExp(matchers[0]!.split('"')[1]!).test(name));
    // By default, the scrapes of two targets are up to a minute apart.
    expect(minutesOf(name) + parseInt(held?.group_wait ?? '0')).toBeGreaterThan(minutesOf('CorralQuorumAtRisk') + 1);
  }
});

const ALERTMANAGER = 'prometheus-alertmanager';
const needsAlertmanager: Requirement = () =>
  spawnSync(ALERTMANAGER, ['--version']).status === 0
    ? undefined
    : `Alertmanager is missing (Debian: apt-get install ${ALERTMANAGER})`;

describeWith('the inhibition rules', [needsAlertmanager], () => {
  it.each([
    ['a full disk', 'DiskFull@a DiskFilling@a PlatformWithoutEnsemble@a PlatformErrors@a', ['DiskFull']],
    [
      'a full disk and a lost host',
      'DiskFull@a MemberDown@b PlatformDown@b QuorumAtRisk',
      ['DiskFull', 'QuorumAtRisk'],
    ],
    ['two clusters', 'NoLeader@@staging MemberDown@b@live QuorumAtRisk@@live', ['NoLeader', 'QuorumAtRisk']],
    ['one lost host', 'MemberDown@b PlatformDown@b QuorumAtRisk', ['QuorumAtRisk']],
    [
      'two lost hosts',
      'NoLeader MemberDown@b MemberDown@c PlatformDown@b PlatformDown@c QuorumAtRisk PlatformWithoutEnsemble@a',
      ['NoLeader'],
    ],
    [
      'two separate faults',
      'DiskFull@a MemberDown@b PlatformDown@b ServiceUnserved',
      ['DiskFull', 'MemberDown', 'ServiceUnserved'],
    ],
  ])('leave one alert for each cause of %s', async (_incident, firing, expected) => {
    const [port] = await takeFreePorts({ first: 24_000, last: 24_999 }, 1);
    const storage = mkdtempSync(join(tmpdir(), 'corral-alertmanager-'));
    const flags = [
      `--config.file=${directory}/alertmanager.yml`,
      `--storage.path=${storage}`,
      '--cluster.listen-address=',
    ];
    const manager = new TestProcess(ALERTMANAGER, [...flags, `--web.listen-address=127.0.0.1:${port}`]);
    const url = `http://127.0.0.1:${port}/api/v2/alerts`;
    const alerts = firing
      .split(' ')
      .map((text) => text.split('@'))
      .map(([name, instance, cluster]) => ({ labels: { alertname: `Corral${name}`, instance, cluster } }));
    const send = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(alerts) };
    const paging = async (): Promise<string[]> => {
      const active = (await (await fetch(`${url}?inhibited=false`)).json()) as typeof alerts;
      return active.map(({ labels }) => labels.alertname.replace('Corral', '')).sort();
    };
    try {
      await until(
        'Alertmanager takes the alerts',
        () =>
          fetch(url, send).then(
            ({ ok }) => ok,
            () => false,
          ),
        Boolean,
      );
      expect(await until('the rules apply', paging, ({ length }) => length <= expected.length)).toEqual(expected);
    } finally {
      await manager.kill();
      rmSync(storage, { recursive: true });
    }
  });
});
