/** The operator guides work as they are printed, while a service, a subscriber, a lock holder and kazoo stay connected. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PYTHON } from '../../programs/foreign/support/tools.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsApache, type Requirement } from '../../../harness/requirements.js';
import { type Example, examplesOf } from '../examples.js';
import { runExamples } from '../run-examples.js';
import { hasOwnNetwork } from '../quick-start/quick-start-script.js';
import type { ServiceCheck } from './check-services.js';

const GUIDE_MS_MAX = 600_000;
/** The test's own steps are numbered above the lines of any page, because the runner names its files by line. */
const FIRST_OWN_LINE = 1000;

const read = (path: string): string => readFileSync(join(repositoryRoot(), path), 'utf8');

/** A guide, followed section by section. */
class Rehearsal {
  readonly #steps: Example[] = [];
  readonly #followed = new Set<string>();
  #hasKazoo = false;
  #sessionsLost = 0;

  /** Runs the blocks between a heading and the next one. */
  follow(page: string, heading: string): this {
    const lines = read(page).split('\n');
    const start = lines.indexOf(`## ${heading}`);
    const end = lines.findIndex((line, at) => at > start && line.startsWith('## '));
    const examples = examplesOf(read(page)).filter(({ line }) => line > start && (end < 0 || line <= end));
    if (start < 0 || examples.length === 0) throw new Error(`${page} has no commands under "${heading}"`);
    for (const example of examples) {
      this.#followed.add(`${page}:${example.line}`);
      const isLineTaken = this.#steps.some(({ line }) => line === example.line);
      this.#steps.push(isLineTaken ? { ...example, line: this.#nextLine } : example);
    }
    return this;
  }

  /** Follows every other section that has commands. The services must keep their sessions through each. */
  followRest(page: string): this {
    const lines = read(page).split('\n');
    for (const { line } of examplesOf(read(page))) {
      if (this.#followed.has(`${page}:${line}`)) continue;
      const heading = lines.findLast((text, at) => at < line && text.startsWith('## ')) ?? '';
      this.follow(page, heading.slice('## '.length)).expectServices('keep their sessions');
    }
    return this;
  }

  shell(code: string, expected: readonly string[] = []): this {
    return this.#add('sh', `${code}\n`, expected);
  }

  connectServices({ hasKazoo = true } = {}): this {
    this.#hasKazoo = hasKazoo;
    if (hasKazoo) this.#add('python', read('test/ecosystem/manual/guides/connected_kazoo.py'), ['connected']);
    return this.#add('ts', read('test/ecosystem/manual/guides/connected-service.ts'), ['connected']);
  }

  expectServices(sessions: 'keep their sessions' | 'begin new sessions'): this {
    if (sessions === 'begin new sessions') this.#sessionsLost += 1;
    const check: ServiceCheck = { step: this.#nextLine, sessionsLost: this.#sessionsLost, hasKazoo: this.#hasKazoo };
    return this.shell(`export CHECK='${JSON.stringify(check)}'`).#add(
      'ts',
      read('test/ecosystem/manual/guides/check-services.ts'),
    );
  }

  /** Fails if a step fails, or if the page has a block that was not followed. */
  async expectToCover(page: string): Promise<void> {
    const missed = examplesOf(read(page)).filter(({ line }) => !this.#followed.has(`${page}:${line}`));
    expect(missed).toEqual([]);
    expect(await runExamples(this.#steps, { startsServer: false, timeoutMs: GUIDE_MS_MAX })).toBeUndefined();
  }

  get #nextLine(): number {
    return FIRST_OWN_LINE + this.#steps.length;
  }

  #add(language: string, code: string, expected: readonly string[] = []): this {
    this.#steps.push({ language, code, expected, line: this.#nextLine, file: undefined, retries: false });
    return this;
  }
}

function itFollows(page: string, rehearse: (rehearsal: Rehearsal, page: string) => Rehearsal): void {
  it(`${page} works`, () => rehearse(new Rehearsal(), page).expectToCover(page), GUIDE_MS_MAX + 20_000);
}

const requirements: readonly Requirement[] = [
  () => (hasOwnNetwork() ? undefined : 'a private network namespace is unavailable (Linux: unshare, ip)'),
  () => (spawnSync(PYTHON, ['-c', 'import kazoo']).status === 0 ? undefined : 'kazoo is missing'),
  () => (spawnSync('sh', ['-c', 'curl -V && openssl version']).status === 0 ? undefined : 'curl or openssl is missing'),
];

describeWith('on a cluster of three hosts,', requirements, () => {
  const sectionsByPage = {
    'set-up': ['Replace a host'],
    access: [
      'Issue a token',
      'Rotate a token',
      'Revoke a token',
      "Replace the operator's token",
      'Admit a direct client',
      'Rotate the CA',
    ],
    backup: ['Keep backups', 'Undo a mistake', 'Rehearse a restore', 'Restore onto new hosts'],
    upgrade: ['Restart the hosts in turn'],
  };
  for (const [name, sections] of Object.entries(sectionsByPage)) {
    itFollows(`docs/operations/${name}.md`, (rehearsal, page) => {
      rehearsal.follow('docs/operations/set-up.md', 'Start three hosts');
      for (const section of sections) rehearsal.follow(page, section);
      return rehearsal;
    });
  }
});

const needsPrometheus: Requirement = () =>
  spawnSync('prometheus', ['--version']).status === 0 ? undefined : 'Prometheus is missing';

describeWith('with Prometheus,', [...requirements, needsPrometheus], () => {
  itFollows('docs/operations/monitoring.md', (rehearsal, page) => {
    return rehearsal
      .follow('docs/operations/set-up.md', 'Start three hosts')
      .follow(page, 'Check a cluster')
      .shell('corral doctor shop/hosts/127.0.0.11 > findings.txt')
      .shell(`test "$(grep -c 'role admin' findings.txt)" = 0`)
      .shell("echo 'const { now } = Date; Date.now = () => now() + 600_000;' > ahead.cjs")
      .shell("NODE_OPTIONS='-r ./ahead.cjs' corral doctor shop/hosts/127.0.0.11 | grep -A1 'this machine'", [
        "ahead of the other hosts'",
      ])
      .shell('corral cluster init idle --hosts 127.0.0.21,127.0.0.22,127.0.0.23')
      .shell('corral doctor idle/hosts/127.0.0.21 || true', ['no host has run in'])
      .follow(page, 'Prometheus and Grafana')
      .shell(`cp shop/ca.pem '${repositoryRoot()}/config/monitoring/alerts.yml' .`)
      .shell("echo 'global: { scrape_interval: 5s }' >> prometheus.yml")
      .shell('prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address 127.0.0.1:9090 &')
      .shell(`until curl -s '127.0.0.1:9090/api/v1/query?query=sum(up)' | grep '"6"'; do pause 1; done`)
      .shell(`curl -s '127.0.0.1:9090/api/v1/query?query=count(corral_znodes)' | grep '"3"'`);
  });
});

describeWith('with services connected,', requirements, () => {
  itFollows('docs/reference/ensembles.md', (rehearsal, page) =>
    rehearsal.follow(page, 'Start three members').connectServices().followRest(page),
  );

  itFollows('docs/reference/security.md', (rehearsal, page) =>
    rehearsal
      .follow(page, 'Secure three members')
      .connectServices({ hasKazoo: false })
      .followRest(page)
      .shell('corral acl close shop/operator/acl.yaml --apply')
      .expectServices('keep their sessions'),
  );

  itFollows('docs/reference/backups.md', (rehearsal, page) =>
    rehearsal
      .follow('docs/reference/ensembles.md', 'Start three members')
      .connectServices()
      .follow(page, 'Take backups')
      .follow(page, 'Restore into a running ensemble')
      .expectServices('keep their sessions')
      // The backup then lacks an epoch, as well as a release.
      .shell('corral members lead 1 && corral members lead 2')
      .follow(page, 'Restore the whole ensemble')
      .expectServices('begin new sessions')
      .follow(page, 'Recover from the loss of the quorum')
      .expectServices('begin new sessions'),
  );
});

describeWith('with services connected to Apache ZooKeeper,', [...requirements, needsApache], () => {
  itFollows('docs/integrations/zookeeper.md', (rehearsal, page) =>
    rehearsal
      .follow(page, 'Rehearse on one machine')
      .connectServices()
      .follow(page, 'Move to Corral')
      .expectServices('keep their sessions')
      // Corral replaces the guessable passwords within 30 s; only then does the way back have to replace them again.
      .shell('sleep 22')
      .follow(page, 'Move back to Apache')
      .expectServices('keep their sessions')
      .shell('corral set /written-on-apache yes')
      .follow(page, 'Move to Corral')
      .expectServices('keep their sessions')
      .shell('kill $(cat zk[123].pid)')
      .follow(page, 'Standalone servers'),
  );
});
