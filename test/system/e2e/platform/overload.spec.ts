/** A platform that gets more requests than its queue holds. It is frozen while they are sent, so they arrive together on any machine. */
import type { ServiceError } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { GrpcApi, problemIn } from '../../../virtual/contract/support/grpc-client.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

const INSTANCES = '/v1/registry/services/pricing/instances';
const FLOOD = 150;
const directory = mkdtempSync(join(tmpdir(), 'corral-overload-'));
const agent = new Agent({ keepAlive: true });
let platform: PlatformProcess;
let api: HttpApi;

beforeAll(async () => {
  writeFileSync(
    join(directory, 'corral.yaml'),
    'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n',
  );
  platform = await PlatformProcess.start({
    commandLine: ['serve', 'corral.yaml'],
    directory,
    environment: {
      ...ANY_PORTS,
      CORRAL_PLATFORM_SESSION_TIMEOUT_MS: '40000',
      CORRAL_PLATFORM_LIMITS_QUEUED_MAX: '10',
      CORRAL_PLATFORM_LIMITS_QUEUED_MS_MAX: '60000',
    },
  });
  api = new HttpApi(platform.url);
  expect((await api.send('POST', INSTANCES, { id: 'kept', address: '127.0.0.7', ttlMs: 600_000 })).status).toBe(201);
});

afterAll(async () => {
  agent.destroy();
  await platform?.stop('SIGKILL');
  rmSync(directory, { recursive: true, force: true });
});

function send(method: string, path: string, body?: object) {
  return new Promise<{ status: number | undefined; retryAfter: string | undefined }>((resolve, reject) => {
    const headers = { 'content-type': 'application/json' };
    request(platform.url + path, { agent, method, headers }, (response) => {
      const answer = { status: response.statusCode, retryAfter: response.headers['retry-after'] };
      response.resume().once('end', () => resolve(answer));
    })
      .once('error', reject)
      .end(body && JSON.stringify(body));
  });
}

async function together<T>(start: () => Promise<T>): Promise<T> {
  process.kill(platform.pid, 'SIGSTOP');
  const answers = start();
  await delay(500);
  process.kill(platform.pid, 'SIGCONT');
  return answers;
}

const times = <T>(count: number, each: (index: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, index) => each(index)));

it('over HTTP, every heartbeat succeeds, and a rejected write has changed nothing', async () => {
  // These requests open the connections in advance.
  await together(() => times(FLOOD + 50, () => send('GET', '/health/live')));
  const [writes, heartbeats] = await together(() =>
    Promise.all([
      times(FLOOD, (index) => send('POST', INSTANCES, { id: `new-${index}`, address: '127.0.0.7', ttlMs: 600_000 })),
      times(50, () => send('PUT', `${INSTANCES}/kept/heartbeat`)),
    ]),
  );
  expect(new Set(heartbeats.map(({ status }) => status))).toEqual(new Set([200]));
  expect(new Set(writes.map(({ status }) => status))).toEqual(new Set([201, 429]));
  const rejected = writes.filter(({ status }) => status === 429);
  expect(new Set(rejected.map(({ retryAfter }) => retryAfter))).toEqual(new Set(['1', '2', '3']));

  const accepted = writes.flatMap(({ status }, index) => (status === 201 ? [`new-${index}`] : []));
  const instances: { id: string }[] = (await api.get(INSTANCES)).body.instances;
  expect(instances.map(({ id }) => id).sort()).toEqual(['kept', ...accepted].sort());
  expect((await api.get('/metrics')).body).toContain(`corral_platform_requests_shed_total ${rejected.length}\n`);
  await platform.untilOutput(/the platform is overloaded/);
});

it('over gRPC, every heartbeat succeeds, and a rejected call says when to return', async () => {
  const grpc = new GrpcApi(platform.grpcAddress, 'corral/registry/v1/registry.proto', 'corral.registry.v1.Registry');
  try {
    await grpc.call('List', { service: 'pricing' });
    const [lists, heartbeats] = await together(() =>
      Promise.all([
        times(FLOOD, () =>
          grpc.call('List', { service: 'pricing' }).then(
            () => undefined,
            (error: ServiceError) => error,
          ),
        ),
        times(50, () => grpc.call('Heartbeat', { service: 'pricing', id: 'kept' })),
      ]),
    );
    expect(heartbeats).toHaveLength(50);
    const rejected = lists.filter((error) => error !== undefined);
    expect(rejected.length).toBeGreaterThan(0);
    expect(rejected.length).toBeLessThan(FLOOD);
    for (const error of rejected) {
      expect(problemIn(error).detail).toContain('overloaded');
      expect(error.metadata.get('grpc-retry-pushback-ms')).toEqual([expect.stringMatching(/^[123]000$/)]);
    }
  } finally {
    grpc.close();
  }
});
