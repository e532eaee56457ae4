/** Fails unless the connected services work, and have lost as many sessions as `CHECK` says. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, connectOptionsFromEnvironment } from '@corral/client';
import { publish } from '@corral/live-config';
import { Mutex } from '@corral/recipes';
import { Registry } from '@corral/registry';
import type { ServiceReport } from './connected-service.js';

/** The value of the variable `CHECK`, as JSON. */
export interface ServiceCheck {
  readonly step: number;
  readonly sessionsLost: number;
  readonly hasKazoo: boolean;
}

const WAIT_MS_MAX = 80_000;
const { hasKazoo, sessionsLost, step } = JSON.parse(process.env['CHECK']!) as ServiceCheck;
const client = await Client.connect(connectOptionsFromEnvironment(), { timeoutMs: WAIT_MS_MAX });

const { release } = (await publish(client, 'witness/app', { step })).release;
const releaseBefore = existsSync('release') ? Number(readFileSync('release', 'utf8')) : 0;
assert(release > releaseBefore, `release ${release} follows ${releaseBefore}`);
writeFileSync('release', String(release));

async function check(): Promise<void> {
  await client.sync('/');
  const { sessions, step: seenStep, tokens } = JSON.parse(readFileSync('service.json', 'utf8')) as ServiceReport;
  assert.equal(seenStep, step, 'the subscriber has the newest release');
  assert.equal(sessions.length - 1, sessionsLost, 'sessions that the service has lost');
  assert(
    tokens.every((token, at) => token > (tokens[at - 1] ?? 0)),
    `fencing tokens grow: ${tokens.join(', ')}`,
  );
  const instances = await new Registry(client).instances('witness');
  assert.equal(instances.length, 1, 'the service is registered');
  const owner = (await client.exists('/services/witness/w1'))?.ephemeralOwner;
  assert.equal(String(owner), sessions.at(-1), 'the registration belongs to the present session');
  const stolen = await new Mutex(client, '/locks/witness').tryAcquire();
  await stolen?.release();
  assert.equal(stolen, undefined, 'the service holds its lock');
  if (hasKazoo)
    assert.equal(Number((await client.get('/kazoo')).data) - 1, sessionsLost, 'sessions that kazoo has lost');
}

for (const deadlineMs = performance.now() + WAIT_MS_MAX; ; await delay(500)) {
  try {
    await check();
    break;
  } catch (error) {
    if (performance.now() > deadlineMs) throw error;
  }
}
await client.close();
