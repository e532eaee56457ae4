/** The resolver recipes of the manual, on Debian's dnsmasq, unbound and HAProxy. */
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { decode, encode } from 'dns-packet';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { TestProcess } from '../../../harness/test-process.js';
import { until } from '../../../harness/until.js';
import { DEFAULT_PORT_RANGE, startCorral, takeFreePorts } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';

const needs = (program: string) => () =>
  existsSync(`/usr/sbin/${program}`) ? undefined : `${program} is missing (Debian: dnsmasq-base, unbound, haproxy)`;

describeWith('resolvers', [needsCorral, needs('dnsmasq'), needs('unbound'), needs('haproxy')], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-resolvers-'));
  const ends: (() => unknown)[] = [() => rmSync(directory, { recursive: true })];
  /** Stands for the rest of the world's names. */
  const upstream = createSocket('udp4').on('message', (bytes, from) => {
    const { id, questions = [] } = decode(bytes);
    const answers = questions
      .filter(({ type, name }) => type === 'A' && name.toLowerCase() === 'db1.example.net')
      .map(({ name }) => ({ type: 'A' as const, name, ttl: 60, data: '127.0.3.1' }));
    upstream.send(encode({ id, type: 'response', flags: 0x180, questions, answers }), from.port, from.address);
  });
  let dnsPort: string;
  let registry: Registry;

  /** Writes the manual's file of that name, with the platform's port and what the test needs in addition. */
  function recipe(name: string, more: string): string {
    const manual = readFileSync(join(repositoryRoot(), 'docs/integrations/mesh.md'), 'utf8');
    const [, text] = new RegExp(`\`\`\`\\w+\\n# ${name}\\n([^\`]+)`).exec(manual) ?? [];
    writeFileSync(join(directory, name), `${text!.replaceAll('8600', dnsPort)}${more}\n`);
    return join(directory, name);
  }

  function start(program: string, ...args: string[]): void {
    const child = new TestProcess(`/usr/sbin/${program}`, args);
    ends.push(() => child.kill());
  }

  async function resolverAt(port: number | string): Promise<Resolver> {
    const resolver = new Resolver({ timeout: 10_000, tries: 2 });
    resolver.setServers([`127.0.0.1:${port}`]);
    await until('it resolves', () => resolver.resolve4('7f000001.addr.corral'), Boolean);
    return resolver;
  }

  beforeAll(async () => {
    await once(upstream.bind(0, '127.0.0.1'), 'listening');
    ends.push(() => upstream.close());
    const server = await startCorral();
    ends.push(() => server.stop());
    const hosts = `127.0.0.1:${server.clientPort}`;
    const platform = await PlatformProcess.start({
      commandLine: ['platform', '--server', hosts],
      environment: { ...ANY_PORTS, CORRAL_PLATFORM_DNS_RESOLVERS: `127.0.0.1:${upstream.address().port}` },
    });
    ends.push(() => platform.stop('SIGKILL'));
    dnsPort = /DNS at 127\.0\.0\.1:(\d+)/.exec(platform.output)![1]!;
    const client = await Client.connect({ connect: hosts, sessionTimeoutMs: 40_000 });
    registry = new Registry(client);
    ends.push(
      () => client.close(),
      () => registry.close(),
    );
    await registry.register({ service: 'db', address: 'db1.example.net', port: 5432 });
    await registry.register({ service: 'eu.mail', address: '127.0.4.1', port: 25, zone: 'north' });
    for (let i = 1; i <= 120; i++)
      await registry.register({ service: 'pricing', address: `127.0.2.${i}`, port: 8000 + i, weight: (i % 3) + 1 });
    const direct = await resolverAt(dnsPort);
    await until(
      'the platform knows all instances',
      () => direct.resolve4('pricing.service.corral'),
      (found) => found.length === 120,
    );
  });

  afterAll(async () => {
    for (const end of ends.reverse()) await end();
  });

  it('dnsmasq finds an instance that has a host name, and still finds that host', async () => {
    const [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const own = `port=${port}\nlisten-address=127.0.0.1\nbind-interfaces\nno-resolv\nno-hosts\npid-file=`;
    start('dnsmasq', '-k', '-C', recipe('dnsmasq.conf', `${own}\nserver=127.0.0.1#${upstream.address().port}`));
    const resolver = await resolverAt(port);
    expect(await resolver.resolve4('db.service.corral')).toEqual(['127.0.3.1']);
    expect(await resolver.resolve4('db1.example.net')).toEqual(['127.0.3.1']);
    expect(await resolver.resolve4('pricing.service.corral')).toHaveLength(120);
  });

  it('unbound finds names when it asks label by label and takes "no such name" for all below', async () => {
    const [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const more = `
server:
  interface: 127.0.0.1@${port}
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
  qname-minimisation-strict: yes
forward-zone:
  name: .
  forward-addr: 127.0.0.1@${upstream.address().port}`;
    start('unbound', '-d', '-c', recipe('unbound.conf', more));
    const resolver = await resolverAt(port);
    expect(await resolver.resolveNs('corral')).toEqual(['ns.corral']);
    expect(await resolver.resolve4('ns.corral')).toEqual(['127.0.0.1']);
    expect(await resolver.resolve4('north.zone.eu.mail.service.corral')).toEqual(['127.0.4.1']);
    expect(await resolver.resolveSrv('_http._tcp.pricing.service.corral')).toHaveLength(120);
    expect(await resolver.resolve4('db.service.corral')).toEqual(['127.0.3.1']);
    await expect(resolver.resolve4('nothing.service.corral')).rejects.toMatchObject({ code: 'ENOTFOUND' });
  });

  it('HAProxy keeps 120 instances in their slots, with their weights', async () => {
    const socket = join(directory, 'haproxy.sock');
    const more = `global\n  stats socket ${socket}\n  maxconn 100`;
    start('haproxy', '-db', '-f', recipe('haproxy.cfg', more));
    const slots = async (): Promise<string[]> => {
      const connection = connect(socket);
      connection.write('show servers state pricing\n');
      const rows = (await connection.toArray()).join('').split('\n').slice(2);
      // This returns the slot, address, port and weight of each running server.
      const running = rows.map((row) => row.split(' ')).filter((columns) => columns[5] === '2');
      return running.map((columns) => `${columns[3]} ${columns[4]}:${columns[18]} ${columns[7]}`);
    };
    const expected = Array.from({ length: 120 }, (_, i) => `127.0.2.${i + 1}:${8001 + i} ${((i + 1) % 3) + 1}`).sort();
    const first = await until('HAProxy has every instance', slots, (found) => {
      expect(found.map((slot) => slot.replace(/^\S+ /, '')).sort()).toEqual(expected);
      return true;
    });
    // HAProxy asks again every second.
    for (let round = 0; round < 10; round++) {
      await delay(500);
      expect(await slots()).toEqual(first);
    }
  });
});
