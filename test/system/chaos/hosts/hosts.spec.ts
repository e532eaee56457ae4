/** The life of a cluster as docs/operations describes it, under services that must not notice. Each test continues from the one before. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { needsNamespaces, VirtualNetwork } from '../../../ecosystem/programs/network/virtual-network.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsCorral, type Requirement } from '../../../harness/requirements.js';
import type { TestProcess } from '../../../harness/test-process.js';
import { until } from '../../../harness/until.js';
import { Site } from './site.js';

const STEP_MS_MAX = 400_000;
/** A session or a lease that a step has broken has ended by then. */
const AFTERMATH_MS = 17_000;
const SERVERS = ['a', 'b', 'c', 'd', 'e', 'f', 'x', 'y', 'z'];
const SPARE = 'spare';
const SERVICE = `exec "${process.execPath}" "${join(repositoryRoot(), 'test/dist/system/chaos/hosts/service.js')}"`;
/** Callers keep their first copy of the CA throughout. */
const through = (name: string, token = 'app'): string =>
  `CORRAL_URL=https://${name}:8181 CORRAL_TOKEN_FILE=${token}.token CORRAL_CA_FILE=first-ca.pem;`;
const needsHaproxy: Requirement = () => (spawnSync('haproxy', ['-v']).status === 0 ? undefined : 'haproxy is missing');

let site: Site;
let services: TestProcess[];
let jobs: TestProcess[];

async function setUp(): Promise<void> {
  site = new Site(await VirtualNetwork.open(['office', SPARE, ...SERVERS]));
  writeFileSync(site.pathOf('settings.yaml'), 'backup: { every: 1m }\n');
  await site.run('corral cluster init shop --hosts a,b,c --name corral,office --settings settings.yaml');
  for (const host of ['a', 'b', 'c']) site.install(host);
  await site.untilWhole();
  site.startBalancer(SERVERS);
  await site.run(`corral init --production company --members b --platforms b,corral,office
    cat shop/ca.pem company/ca/ca.pem > first-ca.pem
    corral token issue app viewer:services=pricing > app.token
    corral token grant app 'writer:services=pricing,locks=*' reader:namespace=shop/pricing
    corral config set shop/pricing currency=EUR
    corral cluster client shop job`);
  const connections = [through('corral'), through('office'), '. shop/clients/job/env;'];
  services = connections.slice(0, 2).map((connection) => site.start(`${connection} ${SERVICE}`));
  jobs = connections.map((connection, at) =>
    site.start(`${connection} exec corral lock run job-${at} -- sh -c 'echo working; exec sleep 3000'`),
  );
  await Promise.all([...services, ...jobs].map((each) => each.untilOutput(/working/)));
}

async function expectNoHarm(): Promise<void> {
  await delay(AFTERMATH_MS);
  await untilServicesWork();
  expect(services.flatMap(({ lines }) => lines.filter((line) => line.startsWith('failed')))).toEqual([]);
  expect(jobs.filter(({ end }) => end !== undefined).map(({ output }) => output)).toEqual([]);
}

/** Callers would go on with their last known state, so this also checks that both services are registered and get a new release. */
async function untilServicesWork(): Promise<void> {
  const value = `v${Date.now()}`;
  await site.run(`corral config set shop/pricing currency=${value}`);
  await Promise.all(services.map((each) => each.untilOutput(new RegExp(`working with 2 instances on ${value}`))));
}

describeWith('a cluster of three hosts under load', [needsCorral, needsNamespaces, needsHaproxy], () => {
  const step = (title: string, run: () => Promise<void>): void => it(title, run, STEP_MS_MAX);
  beforeAll(setUp, STEP_MS_MAX);
  afterAll(() => site?.close(), STEP_MS_MAX);

  step('is secured from its first start', async () => {
    for (const command of ['get /corral/tokens', 'get /corral/cluster', 'config get shop/pricing']) {
      await expect(site.run(`unset CORRAL_URL; . shop/clients/job/env; corral ${command}`)).rejects.toThrow(
        /permi|NoAuth|denie|not auth/i,
      );
    }
    await expect(site.run('unset CORRAL_TOKEN_FILE; corral service list')).rejects.toThrow('requires a token');
    expect(await site.run(`${through('corral')} corral config get shop/pricing`)).toContain('EUR');
  });

  step('serves under its name while one host hangs', async () => {
    site.servers.get('a')!.signal('SIGSTOP');
    expect(await site.run(`${through('corral')} corral config get shop/pricing`)).toContain('EUR');
    await expectNoHarm();
    site.servers.get('a')!.signal('SIGCONT');
    await site.untilWhole();
  });

  step("is whole with a company's certificate on a host's port 8181", async () => {
    await site.servers.get('b')!.stop();
    const certFile = site.pathOf('company/platform/tls.pem');
    await site.run(`echo 'platform: { tls: { certFile: ${certFile} } }' >> disk-b/settings.yaml`);
    site.powerOn('b');
    await site.untilWhole();
    expect(await site.run(`${through('b')} CORRAL_CA_FILE=company/ca/ca.pem corral config get shop/pricing`)).toContain(
      'currency',
    );
    await expectNoHarm();
  });

  step("replaces the operator's token, which neither an old file nor a rehearsed restore brings back", async () => {
    await site.run(`cp shop/operator.token leaked.token; cp shop/tokens.yaml leaked.yaml
      corral backup backups --keep 7d
      CORRAL_CA_FILE=first-ca.pem corral cluster rotate-token shop
      cp leaked.yaml disk-a/tokens.yaml`);
    const restore = `corral cluster restore copy backups --hosts ${SPARE}`;
    await expect(site.run(`cp -r shop copy; ${restore}`)).rejects.toThrow(/still serves.*--rehearse/);
    // This copy stands for the directory of a cluster whose hosts are gone.
    await site.run(`sed -i -E 's/"host": ?"[a-z]"/"host":"${SPARE}"/g' copy/cluster.json`);
    await expect(site.run(restore)).rejects.toThrow(/the tokens .*app.*--revoked/);
    await site.run(`${restore} --revoked none`);
    // Another host's backups have no record of that restore.
    const epoch = Number(await site.run('cat backups/*restored-epoch; rm -r backups/*restored-epoch'));
    await site.run(`rm -r copy/hosts; ${restore} --revoked none`);
    await site.run(`corral cluster restore shop backups --hosts ${SPARE} --rehearse drill`);
    expect(Number(await site.run('cat backups/*restored-epoch'))).toBe(epoch + 1000);
    const spare = site.start(`exec corral serve drill/hosts/${SPARE}`, SPARE);
    await site.run('until corral cluster status drill; do sleep 1; done');
    expect(await site.run('. drill/env; corral config get shop/pricing')).toContain('currency');
    for (const line of [`CORRAL_URL=https://${SPARE}:8181`, '. drill/env; CORRAL_URL=https://a:8181'])
      await expect(site.run(`${line}; corral token revoke app`)).rejects.toThrow(/certificate/);
    await spare.stop();
    for (const host of await site.untilWhole())
      await expect(site.run(`${through(host, 'leaked')} corral token list`)).rejects.toThrow('rejected the token');
    expect(await site.run('corral token list')).toContain('app');
  });

  step('rejects the revoked token from the first request when a host starts with an old file', async () => {
    expect(await site.run('corral cluster status shop 2>&1')).not.toContain('rotate-token');
    const stale = 'cp -r shop stale; cp leaked.token stale/operator.token; corral cluster status stale 2>&1';
    expect(await site.run(stale)).not.toContain('rotate-token');
    const byHand = 'cp -r shop by-hand; echo other > by-hand/operator.token; corral cluster status by-hand 2>&1';
    expect(await site.run(byHand)).toContain('rotate-token');
    expect(await site.run('cmp shop/tokens.yaml shop/hosts/b/tokens.yaml')).toBe('');
    await site.servers.get('a')!.stop();
    await site.run('cp leaked.yaml disk-a/tokens.yaml');
    site.powerOn('a');
    const ask =
      'curl -sk -o /dev/null -w "%{http_code}" -H "Authorization: Bearer $(cat leaked.token)" https://a:8181/v1/me';
    expect(await site.run(`until status=$(${ask}); do sleep 0.05; done; echo $status`)).toBe('401\n');
    await site.untilWhole();
  });

  step('replaces a dead host, although the join is interrupted, and keeps it out when it returns', async () => {
    await site.cutPower('c');
    await expect(site.run('corral cluster delete shop a')).rejects.toThrow('the quorum would depend on c');
    await site.run('corral cluster add shop d --replace c');
    await site.install('d').untilOutput(/admin pages/);
    await site.cutPower('d');
    await site.run('corral cluster add shop d --replace c');
    site.install('d');
    await site.untilWhole();
    await site.powerOn('c').untilOutput(/no longer a member/);
    await site.run("until corral cluster status shop | grep '^c .*removed'; do sleep 1; done");
    await site.run('cp shop/operator.token second.token; CORRAL_CA_FILE=first-ca.pem corral cluster rotate-token shop');
    await expect(site.run(`${through('c', 'second')} corral token list`)).rejects.toThrow('rejected the token');
    await site.cutPower('c');
    expect((await site.untilWhole()).sort()).toEqual(['a', 'b', 'd']);
    await expectNoHarm();
  });

  step('replaces the two running hosts', async () => {
    for (const [old, fresh] of [
      ['a', 'e'],
      ['b', 'f'],
    ] as const) {
      await site.run(`corral cluster add shop ${fresh} --replace ${old}`);
      // Every host has listed the new one as unreached by then, and must go on trying after the election that its join causes.
      await site.run(`corral members lead ${SERVERS.indexOf(old) + 1}; sleep 5`);
      // The new host first has a firewall that lets nobody reach its port for followers.
      const firewall = (verb: string) =>
        site.network.host(fresh).execute(`ip rule ${verb} ipproto tcp sport 2888 blackhole`.split(' '));
      firewall('add');
      await site.install(fresh).untilOutput(/is a voting member/);
      await site.run(`until corral cluster status shop | grep '^${fresh} .*cannot reach'; do sleep 1; done`);
      await expect(site.run('corral cluster status shop')).rejects.toThrow('cannot reach its ports');
      firewall('delete');
      await site.untilWhole();
      await site.servers.get(old)!.stop();
      await site.cutPower(old);
    }
    expect((await site.untilWhole()).sort()).toEqual(['d', 'e', 'f']);
    // Of this job's addresses, only the cluster's name is left.
    jobs.push(site.start(`. shop/clients/job/env; exec corral lock run late -- sh -c 'echo working; exec sleep 3000'`));
    await jobs.at(-1)!.untilOutput(/working/);
    await expectNoHarm();
  });

  step('rotates a token and the CA', async () => {
    await site.run(`cp app.token old.token; cp shop/clients/job/tls.pem old.pem
      corral token rotate app --grace 10s > app.new; mv app.new app.token
      corral cluster rotate-ca shop
      corral cluster client shop job
      corral cluster rotate-ca shop --finish`);
    await expectNoHarm();
    for (const host of await site.untilWhole()) {
      await expect(site.run(`${through(host, 'old')} corral service list`)).rejects.toThrow('rejected the token');
    }
    await expect(site.run('corral ls / --cert-file old.pem')).rejects.toThrow(/certificate|TLS/);
    expect(await site.run('cat disk-*/data/audit/*')).toContain('/v1/tokens/app/rotate');
  });

  step('survives a power cut of each host while it leads, and the loss of a disk', async () => {
    await site.run('corral cluster name shop corral,office,renamed');
    for (const [at, host] of ['d', 'e', 'f'].entries()) {
      await site.run(`corral members lead ${4 + at}`);
      expect((await site.untilWhole())[0]).toBe(host);
      await site.cutPower(host);
      await expectNoHarm();
      if (host === 'f') {
        rmSync(site.pathOf('disk-f'), { recursive: true });
        await site.run('corral cluster add shop f');
        site.install('f');
      } else site.powerOn(host);
      await site.untilWhole();
      const ask = `curl -sf --noproxy '*' --cacert shop/ca.pem --connect-to ::${host}: https://renamed:8181/health/live`;
      await until(`${host} answers under the new name`, () => site.run(ask), Boolean);
    }
  });

  step('is restored onto new hosts from a scheduled backup, where the same services continue', async () => {
    // An earlier backup may hold the secret that the services' token had before its rotation.
    const { length } = site.servers.get('d')!.output;
    await until(
      'a backup is taken',
      async () => site.servers.get('d')!.output,
      (log) => log.includes('took a backup', length),
      180_000,
    );
    for (const host of ['d', 'e', 'f']) await site.cutPower(host);
    await site.run('corral cluster restore shop disk-d/backups --hosts x,y,z --revoked none');
    for (const host of ['x', 'y', 'z']) site.install(host);
    expect((await site.untilWhole()).sort()).toEqual(['x', 'y', 'z']);
    await expect(site.run(`${through('x', 'leaked')} corral token list`)).rejects.toThrow('rejected the token');
    await untilServicesWork();
  });
});
