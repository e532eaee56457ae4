/** A server and a directory for the tests of one spec, which gets them by importing this file. */
import { afterAll, afterEach, beforeAll } from '@jest/globals';
import { ConfigStore, publish } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCorral, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import type { Requirement } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import { Stage } from '../platform/stage.js';

export const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');
export const home = mkdtempSync(join(tmpdir(), 'corral-run-'));
export const running: TestProcess[] = [];
export const file = (name: string): string => join(home, name);
export const get = async (port: number, path = '/'): Promise<string> =>
  (await fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: 'close' } })).text();
export let stage: Stage;
export let store: ConfigStore;
export let registry: Registry;

export function launch(program: string, ...args: string[]): TestProcess {
  const env = { PATH: process.env['PATH'], CORRAL_SERVER: stage.connect };
  const started = new TestProcess(program, args, { cwd: home, env, stdio: 'pipe' });
  running.push(started);
  return started;
}

export const run = (...args: string[]): TestProcess => launch(process.execPath, CORRAL, 'run', ...args);

export const becomes = <T>(what: string, read: () => Promise<T> | T, expected: T): Promise<T> =>
  until(
    what,
    async () => read(),
    (seen) => JSON.stringify(seen) === JSON.stringify(expected),
  );

/** The release is forced, because these tests are about what a program does with one that it rejects. */
export async function release(scope: string, values: Record<string, string | number>): Promise<number> {
  await publish(stage.client, scope, values, { force: true });
  return (await store.status(scope)).lastRelease;
}

export const allRun = (scope: string, ...releases: number[]) =>
  becomes(`${scope} runs`, async () => (await store.subscribers(scope)).map((each) => each.release), releases);

export async function rejectionOf(scope: string, number: number): Promise<string> {
  const read = async () => (await store.subscribers(scope)).find(({ failed }) => failed?.release === number);
  return (await until(`${scope} rejects release ${number}`, read, Boolean))!.failed!.error;
}

export const needs =
  (program: string, ...args: string[]): Requirement =>
  () =>
    spawnSync(program, args).status === 0 ? undefined : `${program} ${args.join(' ')} fails`;

beforeAll(async () => {
  stage = new Stage(await startCorral());
  await stage.client.connected();
  store = new ConfigStore(stage.client);
  registry = new Registry(stage.client);
});

afterEach(async () => {
  // When a supervisor is killed, its watchdog ends the supervised process.
  await Promise.all(running.splice(0).map((each) => each.kill()));
});

afterAll(async () => {
  await registry?.close();
  await stage?.stop();
  rmSync(home, { recursive: true });
});
