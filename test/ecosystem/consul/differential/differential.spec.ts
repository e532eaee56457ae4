import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Consul } from '../../../bench/consul.js';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { needsConsulTools } from '../tools.js';
import { DIFFERENCES, type Reply } from './differences.js';
import { type ConsulRequest, stepsOf } from './requests.js';

const SEEDS = Array.from({ length: Number(process.env['CORRAL_CONSUL_SEEDS'] ?? 5) }, (_, index) => index + 1);
const STEPS = 600;
const TRANSPORT_HEADERS = /^(?:connection|content-encoding|content-length|date|keep-alive|transfer-encoding)$/;
const CONFIGURATION = `clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, consul: { enabled: true, port: 0 } }
`;

async function send(address: string, { body, method, path }: ConsulRequest): Promise<Reply> {
  const response = await fetch(`http://${address}/v1/${path}`, {
    method,
    headers: { 'X-Corral-Node': 'n1' },
    body: typeof body === 'string' ? body : JSON.stringify(body),
  });
  const headers = Object.fromEntries([...response.headers].filter(([name]) => !TRANSPORT_HEADERS.test(name)));
  const text = await response.text();
  const isJson = headers['content-type'] === 'application/json';
  return { status: response.status, headers, body: isJson ? JSON.parse(text) : text };
}

describeWith('Consul and Corral', [needsConsulTools, needsCorral], () => {
  let directory: string;
  let consul: Consul;
  let corral: PlatformProcess;
  /** The differences that have been needed. */
  const used = new Set<string>();
  const sendBoth = (request: ConsulRequest) =>
    Promise.all([send(consul.address, request), send(corral.consulAddress, request)]);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'corral-consul-differential-'));
    writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
    // By default, a changed output reaches Consul's catalog minutes later.
    consul = await Consul.start(directory, { node_name: 'n1', check_update_interval: '0s' });
    corral = await PlatformProcess.start({ commandLine: ['serve', 'corral.yaml'], directory, environment: ANY_PORTS });
    // In Corral, a node exists only while it has an instance.
    await sendBoth({ method: 'PUT', path: 'agent/service/register', body: { Name: 'anchor' } });
    await publish({ a: '' });
  });

  afterAll(async () => {
    await Promise.all([consul.stop(), corral.stop()]);
    rmSync(directory, { recursive: true });
  });

  async function publish(values: Readonly<Record<string, string>>): Promise<void> {
    const pairs = Object.entries(values);
    await fetch(`http://${consul.address}/v1/kv/?recurse`, { method: 'DELETE' });
    for (const [key, value] of pairs) await consul.put(`kv/shop/till/${key}`, value);
    const content = JSON.stringify(Object.fromEntries(pairs.map(([key, value]) => [key.replaceAll('/', '.'), value])));
    const { ok } = await fetch(`${corral.url}/v1/config/namespaces/shop/applications/till/releases`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ changes: [{ name: 'main', format: 'json', content }] }),
    });
    expect(ok).toBe(true);
  }

  async function compare(request: ConsulRequest): Promise<void> {
    const replies = await sendBoth(request);
    for (const [name, rule] of Object.entries(DIFFERENCES)) {
      if (isDeepStrictEqual(...replies)) break;
      const before = JSON.stringify(replies);
      for (const reply of replies) rule(reply, request);
      if (JSON.stringify(replies) !== before) used.add(name);
    }
    expect({ [JSON.stringify(request)]: replies[1] }).toEqual({ [JSON.stringify(request)]: replies[0] });
  }

  it.each(SEEDS)('answer sequence %i alike', async (seed) => {
    for (const step of stepsOf(seed, STEPS)) await ('values' in step ? publish(step.values) : compare(step));
  });

  it('need every listed difference', () => {
    expect(Object.keys(DIFFERENCES).filter((name) => !used.has(name))).toEqual([]);
  });

  it('differ in that Corral keeps no result for a new port, and lets no service take the check of another', async () => {
    const register = async (Name: string, Port: number): Promise<number[]> => {
      const body = { Name, Port, Check: { CheckID: 'shared', TTL: '1h' } };
      return (await sendBoth({ method: 'PUT', path: 'agent/service/register', body })).map(({ status }) => status);
    };
    await register('moved', 80);
    await sendBoth({ method: 'PUT', path: 'agent/check/pass/shared' });
    await register('moved', 81);
    expect(await sendBoth({ method: 'GET', path: 'health/checks/moved' })).toMatchObject([
      { body: [{ Status: 'passing' }] },
      { body: [{ Status: 'critical' }] },
    ]);
    expect(await register('taker', 80)).toEqual([200, 409]);
  });

  it('end blocking queries for the same changes', async () => {
    const put = (path: string, body?: object) => () => sendBoth({ method: 'PUT', path: `agent/${path}`, body });
    const register = put('service/register', { Name: 'held', Check: { TTL: '1h' } });
    const cases: [path: string, change: () => Promise<unknown>, hasMoved: boolean][] = [
      ['health/service/held?', register, true],
      ['health/service/held?passing', put('check/pass/service:held'), true],
      ['health/service/held?', put('check/pass/service:held'), false],
      ['health/service/held?', put('service/register', { Name: 'unrelated' }), false],
      ['health/state/any?', put('check/warn/service:held'), true],
      ['health/service/held?', put('service/deregister/held'), true],
      ['catalog/services?', register, true],
      ['kv/shop/till/new?', () => publish({ new: '1' }), true],
      ['kv/shop/till/?recurse', () => publish({}), true],
    ];
    for (const [path, change, hasMoved] of cases) {
      const indexAt = async (address: string, query = ''): Promise<bigint> =>
        BigInt((await send(address, { method: 'GET', path: path + query })).headers['x-consul-index']!);
      const waiting = [];
      for (const address of [consul.address, corral.consulAddress]) {
        const index = await indexAt(address);
        waiting.push(indexAt(address, `&index=${index}&wait=${hasMoved ? '10m' : '1s'}`).then((next) => next > index));
      }
      await change();
      expect([path, ...(await Promise.all(waiting))]).toEqual([path, hasMoved, hasMoved]);
    }
  });
});
