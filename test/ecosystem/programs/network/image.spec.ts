/** The image, built from the Dockerfile, as users of the official ZooKeeper image start it, and what the compose file starts, with a client on another host. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readComposeServices, volumesOf } from '../../../system/e2e/compose/compose-file.js';
import { until } from '../../../harness/until.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { type BuiltImage, buildImage, needsImageTools } from './build-image.js';
import { Container, type ContainerOptions } from './image.js';
import { readManifest, readPods } from './kubernetes-pods.js';
import { CORRAL } from './members.js';
import { needsNamespaces, VirtualNetwork } from './virtual-network.js';

const START_MS_MAX = 100_000;

describeWith('the image', [needsNamespaces, needsCorral, needsImageTools], () => {
  let image: BuiltImage;
  let network: VirtualNetwork;
  const client = (...args: string[]): string => network.host('client').execute([...CORRAL, ...args]);
  const run = (host: string, options?: ContainerOptions): Container =>
    new Container(image, network.host(host), network.directory, options);
  const untilDone = (what: string, act: () => string): Promise<string> =>
    until(
      what,
      () => Promise.resolve().then(act),
      () => true,
      START_MS_MAX,
    );

  beforeAll(() => {
    image = buildImage();
  }, 4 * START_MS_MAX);
  afterAll(() => image?.remove());

  beforeEach(async () => {
    network = await VirtualNetwork.open([
      'zoo1',
      'zoo2',
      'zoo3',
      'client',
      'coordinator-1',
      'coordinator-2',
      'coordinator-3',
      'platform-1',
      'init',
      'operator',
      'corral-1.corral',
      'corral-2.corral',
      'corral-3.corral',
      'corral-4.corral',
      'corral-platform',
    ]);
  });
  afterEach(() => network?.close());

  it('has less than 200 MB', () => {
    const [bytes] = execFileSync('du', ['--summarize', '--bytes', image.root], { encoding: 'utf8' }).split('\t');
    expect(Number(bytes)).toBeLessThan(200_000_000);
  });

  it('serves clients of other hosts once it is told to be insecure, and keeps a second server out of its volume', async () => {
    const data = join(network.directory, 'volume');
    // Root makes the directory, as Docker does for a bind mount.
    mkdirSync(data);
    const options = { volumes: { '/data': data }, environment: { CORRAL_INSECURE: 'true' } };
    const container = run('zoo1', options);
    const { output } = container.start();
    await untilDone('a client writes', () => client('create', '/here', 'yes', '-s', 'zoo1'));
    await untilDone(`the health check passes: ${output()}`, () => container.health());
    expect(container.execute(['corral', 'get', '/here'])).toContain('yes');
    expect(statSync(join(data, 'myid')).uid).toBe(1000);
    expect(() => container.execute(['touch', '/corral/x'])).toThrow(/Read-only/);

    const second = run('zoo2', options).start();
    await until(
      'the second server ends',
      () => Promise.resolve(second.child.exitCode),
      (code) => code === 1,
      START_MS_MAX,
    );
    expect(second.output()).toContain('another server is using /data');
  });

  it('takes the variables of the official ZooKeeper image', async () => {
    const names = ['zoo1', 'zoo2', 'zoo3'];
    const containers = names.map((name, at) => {
      const servers = names.map(
        (other, index) => `server.${index + 1}=${other === name ? '0.0.0.0' : other}:2888:3888;2181`,
      );
      const environment = {
        CORRAL_INSECURE: 'true',
        ZOO_MY_ID: String(at + 1),
        ZOO_SERVERS: servers.join(' '),
        ZOO_TICK_TIME: '1000',
        ZOO_ADMINSERVER_ENABLED: 'false',
        ZOO_4LW_COMMANDS_WHITELIST: '*',
        ZOO_CFG_EXTRA: 'maxSessionTimeout=90000 quorumListenOnAllIPs=true',
        JVMFLAGS: '-Xmx512m -Dzookeeper.extendedTypesEnabled=false -Djute.maxbuffer=0x400000',
      };
      const container = run(name, { environment, command: ['zkServer.sh', 'start-foreground'] });
      container.start();
      return container;
    });
    await untilDone('all are healthy', () => containers.map((container) => container.health()).join(''));
    client('create', '/app', 'moved', '-s', 'zoo1');
    for (const name of names) expect(client('get', '/app', '-s', name)).toContain('moved');
    const conf = network.host('client').execute(['sh', '-c', 'echo conf | nc -w 60 zoo2 2181']);
    expect(conf).toMatch(/^tickTime=1000\n(.*\n)*maxSessionTimeout=90000\n(.*\n)*serverId=2\n/m);
  });

  it(
    'runs as the compose file says: certificates, three coordinators, roles and a platform',
    async () => {
      const services = readComposeServices();
      const start = (name: string) => {
        const { command, entrypoint, ...service } = services.get(name)!;
        const volumes = [...volumesOf({ command, ...service })].map(([target, source]) => {
          const directory = join(network.directory, 'volumes', source);
          mkdirSync(directory, { recursive: true });
          return [target, directory];
        });
        const container = run(name, {
          command,
          entrypoint,
          volumes: Object.fromEntries(volumes) as Record<string, string>,
        });
        return { container, ...container.start() };
      };
      const toItsEnd = async (name: string): Promise<void> => {
        const { child, output } = start(name);
        const [code] = (await once(child, 'close')) as [number | null];
        if (code !== 0) throw new Error(output());
      };
      await toItsEnd('init');
      const members = ['coordinator-1', 'coordinator-2', 'coordinator-3'].map(start);
      const check = services.get('coordinator-1')!.healthcheck!.test.slice(1);
      await untilDone(`all are healthy: ${members.map(({ output }) => output()).join('')}`, () =>
        members.map(({ container }) => container.execute(check)).join(''),
      );
      await toItsEnd('operator');
      start('platform-1');
      await untilDone('the platform is ready', () => client('health', 'https://platform-1:8181'));
      expect(() => client('ls', '/', '-s', 'coordinator-1:2181')).toThrow(/no server answers/);
    },
    4 * START_MS_MAX,
  );

  it(
    'runs as the Kubernetes manifest says: three members and a platform, and a fourth member that is added while they serve',
    async () => {
      const { directory } = network;
      const names = [1, 2, 3].map((id) => `corral-${id}.corral`);
      const made = join(directory, 'made');
      client('init', '--production', made, '--members', names.join(), '--platforms', 'corral-platform');
      const secret = (name: string, ...files: string[]): string => {
        const place = join(directory, name);
        mkdirSync(place);
        for (const file of files) copyFileSync(join(made, file), join(place, basename(file)));
        return place;
      };
      const certificate = (name: string, subject: string, ...hosts: string[]): string => {
        const place = secret(name, 'ca/ca.pem');
        copyFileSync(join(place, 'ca.pem'), join(place, 'ca.crt'));
        const all = ['localhost', ...hosts].join();
        const text = client('certificate', subject, '--ca', join(made, 'ca'), '--hosts', all);
        writeFileSync(join(place, 'tls-combined.pem'), text);
        return place;
      };
      const tls = certificate('corral-tls', 'corral', ...names, 'corral-4.corral');
      const secrets = {
        'corral-tls': tls,
        'corral-platform-tls': certificate('corral-platform-tls', 'corral-platform', 'corral-platform'),
        'corral-tokens': secret('corral-tokens', 'platform/tokens.yaml', 'platform/platform.auth'),
        'corral-members': secret(
          'corral-members',
          'member-1/ensemble-secret',
          'operator/super-digest',
          'operator/operator.auth',
        ),
      };
      execFileSync('chown', ['-R', '1000:1000', ...Object.values(secrets)]);

      const pods = readPods(readManifest(), directory, secrets);
      expect(pods.map(({ host }) => host).sort()).toEqual(['corral-platform', ...names].sort());
      const running = pods.map(({ host, container, probe }) => {
        const started = run(host, container);
        return {
          ...started.start(),
          container: started,
          isReady: () => (probe.length === 0 ? '' : started.execute(probe)),
        };
      });
      const output = () => running.map((each) => each.output()).join('');
      await until(
        'all members are ready',
        async () => running.map(({ isReady }) => isReady()),
        () => true,
        START_MS_MAX,
      ).catch((cause: unknown) => {
        throw new Error(output(), { cause });
      });
      const operator = [
        '--ca-file',
        join(tls, 'ca.crt'),
        '--cert-file',
        join(made, 'operator/tls.pem'),
        '--auth-file',
        join(made, 'operator/operator.auth'),
      ];
      client('create', '/here', 'yes', '-s', `${names[0]}:2281`, ...operator);
      expect(client('get', '/here', '-s', `${names[2]}:2281`, ...operator)).toContain('yes');
      await untilDone('the platform is ready', () => client('health', 'https://corral-platform:8181'));

      // The manifest is changed as the chart would change it for members=4.
      const address = 'corral-4.corral:2888:3888';
      const larger = readManifest()
        .replace(/replicas: 3/, 'replicas: 4')
        .replace(/^ *server\.3=.*$/m, `$&\n    server.4=${address}:observer`);
      const fourth = readPods(larger, directory, secrets).find(({ host }) => host === 'corral-4.corral')!;
      run(fourth.host, fourth.container).start();
      const { container } = running.find((_, at) => pods[at]?.host === names[0])!;
      await untilDone('the new member is added', () => container.execute(['corral', 'members', 'add', `4=${address}`]));
      expect(container.execute(['corral', 'members', 'list'])).toMatch(/^4 +votes/m);
      expect(client('get', '/here', '-s', 'corral-4.corral:2281', ...operator)).toContain('yes');
    },
    3 * START_MS_MAX,
  );
});
