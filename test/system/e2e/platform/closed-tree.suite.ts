/** An open tree is closed while everything runs. The suite checks which identity may then perform which operation at port 2181. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, NoAuthError, OPEN_ACL } from '@corral/client';
import { Failover, FailoverGroup } from '@corral/failover';
import { ConfigStore, publish, subscribe } from '@corral/live-config';
import { Mutex } from '@corral/recipes';
import { type Registration, Registry } from '@corral/registry';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { RawClient } from '../../chaos/client/raw-client.js';
import { Op } from '../../apache/differential/raw/op-codes.js';
import { auth, pathOnly } from '../../apache/differential/raw/requests.js';
import { digestOf, type ServerKind, ProcessEnsemble } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { GrpcApi, problemIn } from '../../../virtual/contract/support/grpc-client.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';
import { outcomesOf } from './protocol-requests.js';

const ROLES = ['platform', 'pricing', 'reader', 'stranger'] as const;
type Role = (typeof ROLES)[number];

const ACCESS = `
admins: digest:${digestOf('platform', 'secret')}
readers: [digest:${digestOf('reader', 'secret')}, pricing]
services:
  pricing: digest:${digestOf('pricing', 'secret')}
  tax: digest:${digestOf('tax', 'secret')}
config:
  shop/till: pricing
failover: { till: pricing, rates: tax }
sharding: { till: pricing, rates: tax }
`;

const INSTANCE = { address: '127.0.0.2', port: 8080 };

/** What modules do at port 2181, and who may do it. */
const OPERATIONS: Readonly<
  Record<string, { readonly run: (client: Client, role: Role) => Promise<unknown>; readonly allowed: readonly Role[] }>
> = {
  'register as pricing': {
    run: async (client, role) => {
      const registration = await new Registry(client).register({ service: 'pricing', id: `of-${role}`, ...INSTANCE });
      await registration.leave();
    },
    allowed: ['platform', 'pricing'],
  },
  'register as tax': {
    run: (client, role) => new Registry(client).register({ service: 'tax', id: `of-${role}`, ...INSTANCE }),
    allowed: ['platform'],
  },
  'register as a service that has no identity': {
    run: (client, role) => new Registry(client).register({ service: `new-${role}`, id: 'a', ...INSTANCE }),
    allowed: ['platform'],
  },
  'see instances': {
    run: (client) => client.get('/services/pricing/before'),
    allowed: ['platform', 'pricing', 'reader'],
  },
  'change an instance of pricing': {
    run: async (client) => client.set('/services/pricing/before', (await client.get('/services/pricing/before')).data),
    allowed: ['platform', 'pricing'],
  },
  'remove an instance of tax': {
    run: (client, role) => client.delete(`/services/tax/${role}`),
    allowed: ['platform'],
  },
  'publish a configuration': {
    // The other roles publish another value, because a change that changes nothing writes nothing.
    run: (client, role) => publish(client, 'shop/till', { port: role === 'platform' ? 1 : 2 }),
    allowed: ['platform'],
  },
  'read the configuration of the till': {
    run: (client) => new ConfigStore(client).effective('shop/till'),
    allowed: ['platform', 'pricing'],
  },
  'read another configuration': {
    run: (client) => new ConfigStore(client).effective('shop/vault'),
    allowed: ['platform'],
  },
  'acknowledge a release': {
    run: (client, role) => client.create(`/corral/config/shop/till/acks/:${role}`, '', { mode: 'ephemeral' }),
    allowed: ['platform', 'pricing'],
  },
  'hold a lock': {
    run: (client) => new Mutex(client, '/locks/report').run(() => Promise.resolve()),
    allowed: ['platform', 'pricing'],
  },
  "pause another service's failover group": {
    run: (client) => new Failover(client).pause('rates').then(() => new Failover(client).resume('rates')),
    allowed: ['platform'],
  },
  "write to another service's group of shards": {
    run: (client, role) => client.create(`/sharding/rates/${role}`, '', { mode: 'ephemeral' }),
    allowed: ['platform'],
  },
  'read the Spring mirror': { run: (client) => client.children('/config'), allowed: ['platform', 'pricing'] },
  'change the Spring mirror': { run: (client) => client.set('/config', ''), allowed: ['platform'] },
  'read the leases of others': {
    run: (client) => client.children('/corral/registry/leases'),
    allowed: ['platform'],
  },
  'change an ACL': {
    run: async (client) => client.setAcl('/services', (await client.getAcl('/services')).acl),
    allowed: ['platform'],
  },
};

/** Declares the tests that must pass with members of either kind. */
export function describeClosedTree(kind: ServerKind): void {
  let directory: string;
  let ensemble: ProcessEnsemble;
  let platform: PlatformProcess;
  let api: HttpApi;
  let before: Registration;
  const clients = new Map<Role, Client>();
  const clientOf = (role: Role): Client => clients.get(role)!;

  const acl = async (...args: string[]): Promise<string> => {
    const commandLine = ['acl', ...args, '--server', `127.0.0.1:${ensemble.clientPorts[0]}`];
    const { code, output } = await PlatformProcess.run({
      commandLine,
      environment: { CORRAL_AUTH: 'digest:platform:secret' },
      directory,
    });
    expect([code, output]).toEqual([0, output]);
    return output;
  };

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'corral-acls-'));
    writeFileSync(join(directory, 'acl.yaml'), ACCESS);
    writeFileSync(join(directory, 'platform.auth'), 'digest:platform:secret\n');
    ensemble = await ProcessEnsemble.start({ kinds: [kind, kind, kind] });
    const connect = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join(',');
    platform = await PlatformProcess.start({
      commandLine: ['platform', '--server', connect],
      environment: { ...ANY_PORTS, CORRAL_PLATFORM_AUTH_CREDENTIAL_FILE: 'platform.auth' },
      directory,
    });
    api = new HttpApi(platform.url);
    for (const role of ROLES) {
      const auth = role === 'stranger' ? undefined : `digest:${role}:secret`;
      clients.set(role, await Client.connect({ connect, auth }));
    }
    // These znodes already exist, open to everyone, when the tree is closed.
    before = await new Registry(clientOf('pricing')).register({ service: 'pricing', id: 'before', ...INSTANCE });
    for (const scope of ['shop/till', 'shop/vault']) await publish(clientOf('stranger'), scope, { port: 0 });
    await new Mutex(clientOf('stranger'), '/locks/report').run(() => Promise.resolve());
    for (const role of ROLES) {
      const lease = { id: role, ...INSTANCE, ttlMs: 600_000 };
      expect(await api.send('POST', '/v1/registry/services/tax/instances', lease)).toMatchObject({ status: 201 });
    }
  }, 120_000);

  afterAll(async () => {
    await Promise.all([...clients.values()].map((client) => client.close()));
    await platform?.stop('SIGKILL');
    await ensemble?.stop();
    rmSync(directory, { recursive: true });
  });

  it('is shown as a plan, then closed, and then as it should be', async () => {
    const plan = await acl('close', 'acl.yaml');
    expect(plan).toMatch(
      /^\/services\/pricing +2 +world:anyone:cdrwa +digest:platform:x:cdrwa digest:pricing:x:cdrw /m,
    );
    expect((await clientOf('stranger').getAcl('/services')).acl).toEqual(OPEN_ACL);
    const closed = acl('close', 'acl.yaml', '--apply').then(() => true);
    // Nothing that a service or a platform does fails in the meantime.
    for (let weight = 2, isClosed = false; !isClosed; weight += 1) {
      await before.update({ weight });
      await new Mutex(clientOf('pricing'), `/locks/report-${weight}`).run(() => Promise.resolve());
      await publish(clientOf('platform'), 'shop/till', { port: weight });
      isClosed = await Promise.race([closed, delay(10, false)]);
    }
    expect(await acl('close', 'acl.yaml')).toBe('all ACLs are as they should be\n');
  }, 120_000);

  it('names a root that the roles do not list, while it is open', async () => {
    await clientOf('platform').create('/staging', null, { acl: OPEN_ACL });
    const output = await acl('close', 'acl.yaml');
    await clientOf('platform').delete('/staging');
    expect(output).toMatch(/^\/staging is open to every client; .*\n$/);
  });

  describe.each(ROLES)('%s', (role) => {
    it.each(Object.entries(OPERATIONS))('%s', async (_, { allowed, run }) => {
      const outcome = await run(clientOf(role), role).then(
        () => 'done',
        (error: Error) => (error instanceof NoAuthError || error.cause instanceof NoAuthError ? 'NoAuth' : error),
      );
      expect(outcome).toBe(allowed.includes(role) ? 'done' : 'NoAuth');
    });
  });

  // Apache's members before 3.8.4 let strangers ask whether a znode exists.
  if (kind === 'corral')
    it.each([
      ['platform', ['read', 'write', 'admin']],
      ['pricing', ['read', 'write']],
      ['reader', ['read']],
      ['stranger', []],
    ] as const)('%s may send the requests of the protocol that need %j', async (role, permissions) => {
      const path = `/services/pricing/requests-${role}`;
      await clientOf('platform').ensurePath(`${path}/child`, { mode: 'persistent', parents: 'persistent' });
      const client = await RawClient.connect({ port: ensemble.clientPorts[0]! });
      if (role !== 'stranger') await client.request({ opCode: Op.auth, body: auth('digest', `${role}:secret`) });
      await client.request({ opCode: Op.sync, body: pathOnly(path) });
      const { actual, expected } = await outcomesOf(client, path, permissions);
      client.destroy();
      await clientOf('platform').deleteRecursive(path);
      expect(actual).toEqual(expected);
    });

  it('a service follows its configuration, stands by, and works on shards, beside programs without a session', async () => {
    const client = clientOf('pricing');
    const config = await subscribe(client, 'shop/till');
    expect(config.get('port')).toBe(1);
    await config.close();

    const standingBy = new AbortController();
    const candidate = new FailoverGroup(client, 'till', { id: 'pricing-1' });
    let active: unknown;
    const act = async (): Promise<void> => {
      active = await new Failover(client).activeOf('till');
      standingBy.abort();
    };
    await candidate.run(act, { signal: standingBy.signal }).catch(() => undefined);
    expect(active).toMatchObject({ id: 'pricing-1' });

    await new ShardGroup(client, 'till').create({ shards: 1 });
    const worker = new ShardWorker(client, 'till', { id: 'pricing-1' });
    await new Promise<void>((resolve) => void worker.serve(async () => resolve()));
    await worker.drain();

    const held = await api.send('POST', '/v1/locks/report/leases', { ttlMs: 60_000 });
    expect(held.status).toBe(201);
    const waiting = new Mutex(client, '/locks/report').run(() => Promise.resolve('mine'));
    expect((await api.send('DELETE', `/v1/locks/report/leases/${held.body.leaseId}`)).status).toBeLessThan(300);
    expect(await waiting).toBe('mine');
  });

  it('services and platforms go on, and what they write is closed', async () => {
    await before.update({ weight: 5 });
    const answer = await api.send('POST', '/v1/config/namespaces/shop/applications/new/releases', {
      changes: [{ name: 'main', format: 'yaml', content: 'a: 1' }],
    });
    expect(answer.status).toBe(201);
    expect(await acl('close', 'acl.yaml')).toBe('all ACLs are as they should be\n');
  });

  if (kind === 'corral')
    it('a required approval holds for logins, services, HTTP and gRPC', async () => {
      const tokens = ['ada', 'bob'].map((name) => ({
        name,
        sha256: createHash('sha256').update(name).digest('hex'),
        grants: [{ role: 'writer', namespace: 'shop' }],
      }));
      writeFileSync(join(directory, 'tokens.yaml'), JSON.stringify({ tokens }));
      const secured = await PlatformProcess.start({
        commandLine: ['platform', '--server', `127.0.0.1:${ensemble.clientPorts[0]}`],
        environment: {
          ...ANY_PORTS,
          CORRAL_PLATFORM_AUTH_CREDENTIAL_FILE: 'platform.auth',
          CORRAL_PLATFORM_AUTH_TOKEN_FILE: 'tokens.yaml',
        },
        directory,
      });
      const grpc = new GrpcApi(secured.grpcAddress, 'corral/config/v1/config.proto', 'corral.config.v1.Config', 'ada');
      const post = (token: string, path: string, body = {}) =>
        new HttpApi(secured.url, token).send('POST', `/v1/config/namespaces/shop/${path}`, body);
      const changes = (port: number) => [{ name: 'main', format: 'yaml' as const, content: `port: ${port}` }];
      const [admin, service] = [new ConfigStore(clientOf('platform')), new ConfigStore(clientOf('pricing'))];
      await using config = await subscribe(clientOf('pricing'), 'shop/till');
      try {
        await admin.setPolicy('shop', { requireApproval: true });
        await expect(admin.publish({ scope: 'shop/till', changes: changes(2) })).rejects.toThrow('awaits approval');
        const [ofLogin] = await admin.approvals.list('shop');
        const overHttp = (await post('ada', 'applications/till/releases', { changes: changes(3) })).body;
        const overGrpc = await grpc
          .call('Publish', { namespace: 'shop', application: 'till', changes: changes(4) })
          .catch(problemIn);
        expect([overHttp.type, overGrpc.type]).toEqual(Array(2).fill('urn:corral:problem:approval-required'));
        await expect(admin.approvals.approve('shop', ofLogin!.id)).rejects.toThrow('another identity');
        expect((await post('ada', `approvals/${overGrpc.approval}/approve`)).status).toBe(403);
        for (const attempt of [
          () => service.approvals.approve('shop', ofLogin!.id),
          () => service.emergencyRollback('shop/till', 1, 'outage'),
          () => clientOf('pricing').delete('/corral/config/_policies/shop'),
        ]) {
          await expect(attempt()).rejects.toThrow(NoAuthError);
        }
        expect((await admin.effective('shop/till')).values).toEqual({ port: 1 });
        expect((await post('bob', `approvals/${overGrpc.approval}/approve`)).body.status).toBe('approved');
        await until(
          'the service runs it',
          () => Promise.resolve(config.get('port')),
          (port) => port === 4,
        );
        expect(await acl('close', 'acl.yaml')).toBe('all ACLs are as they should be\n');
      } finally {
        grpc.close();
        await secured.stop('SIGKILL');
      }
    }, 120_000);

  it('a service finds its place again after its last instance has left', async () => {
    await before.leave();
    await clientOf('platform').delete('/services/pricing');
    await until(
      'the platform creates the place of the service',
      () => clientOf('platform').exists('/services/pricing'),
      (stat) => stat !== undefined,
    );
    await new Registry(clientOf('pricing')).register({ service: 'pricing', id: 'after', ...INSTANCE });
  });

  it('is opened again', async () => {
    await acl('open', '--apply');
    await new Registry(clientOf('stranger')).register({ service: 'tax', id: 'of-stranger', ...INSTANCE });
    expect(await acl('open')).toContain('no roles are in force');
  });
}
