/** One program connects by the variables of its environment: to a platform with TLS and a token file, or to the members. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type RunningServer, startCorral, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { until } from '../../../harness/until.js';
import { CORRAL, type SecuredPlatform, startSecuredPlatform } from './secured-platform.js';

const SERVICE = join(repositoryRoot(), 'test/dist/system/e2e/nest/priced-service.js');
const folder = mkdtempSync(join(tmpdir(), 'corral-nest-platform-'));
const services: TestProcess[] = [];
let server: RunningServer;
let platform: SecuredPlatform;
let connect: string;
let settled: Promise<void>;

async function start(name: string, environment: Readonly<Record<string, string>>) {
  const program = new TestProcess(process.execPath, [SERVICE, name], { environment });
  services.push(program);
  const [, url] = await program.untilOutput(/listening at (\S+)/);
  await program.untilOutput(/registered service/);
  return { program, get: async (path: string) => (await fetch(`${url}/${path}`)).text() };
}

const corral = (...args: string[]) =>
  execFileSync(process.execPath, [CORRAL, ...args, '--server', connect], { encoding: 'utf8', timeout: 30_000 });

beforeAll(async () => {
  server = await startCorral();
  connect = `127.0.0.1:${server.clientPort}`;
  platform = await startSecuredPlatform(connect, folder);
  // For 5 s after a platform has started, its callers may be reconnecting, so a drain takes its fixed time.
  settled = delay(5500);
});

afterAll(async () => {
  for (const program of [...services, platform?.program]) await program?.kill();
  await server?.stop();
  rmSync(folder, { recursive: true });
});

it('follows releases across a rotation of its token, and leaves on SIGTERM', async () => {
  const pricing = await start('pricing', platform.variables);
  expect([await pricing.get('price'), await pricing.get('job')]).toEqual(['{"discount":1}', 'ran']);
  platform.rotateToken('second');
  corral('config', 'set', 'shop/pricing', 'discount=2', '--wait');
  expect(await pricing.get('price')).toBe('{"discount":2}');

  await until('the job runs with the new token', async () => (await pricing.get('job')) === 'ran', Boolean);

  await settled;
  await pricing.program.stop();
  expect(pricing.program.output).toContain('all callers confirmed the drain');
  expect(pricing.program.output).not.toMatch(/failed to (remove|end)/);
});

it('drains at SIGTERM without shutdown hooks, closes its subscription, and ends', async () => {
  const { program } = await start('pricing', { ...platform.variables, WITHOUT_HOOKS: '1' });
  expect(await program.stop()).toMatchObject({ signal: 'SIGTERM' });
  expect(program.output).toMatch(/confirmed the drain|draining for a fixed time/);
  expect(corral('config', 'subscribers', 'shop/pricing')).not.toContain(`-${program.pid}-`);
});

it('drains at SIGTERM beside a handler of the application, and leaves the exit to that', async () => {
  const { get, program } = await start('pricing', { ...platform.variables, WITHOUT_HOOKS: '1', OWN_HANDLER: '1' });
  program.signal('SIGTERM');
  await program.untilOutput(/confirmed the drain|draining for a fixed time/);
  expect(await get('price')).toContain('discount');
});
