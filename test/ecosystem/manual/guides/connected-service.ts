/** A service that stays connected while an operator works: it is registered, follows a configuration and holds a lock. */
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { Client, connectOptionsFromEnvironment } from '@corral/client';
import { publish, subscribe } from '@corral/live-config';
import { Mutex } from '@corral/recipes';
import { Registry } from '@corral/registry';

/** What the service has seen, in `service.json`. */
export interface ServiceReport {
  readonly sessions: string[];
  /** The fencing token of each time that it got the lock. */
  readonly tokens: number[];
  /** The step that the configuration names. */
  readonly step: unknown;
}

const client = await Client.connect({ ...connectOptionsFromEnvironment(), sessionTimeoutMs: 30_000 });
await new Registry(client).register({ service: 'witness', id: 'w1', address: '127.0.0.1', port: 1 });
await publish(client, 'witness/app', { step: 'start' });
const config = await subscribe(client, 'witness/app');
const sessions = new Set<string>();
const tokens: number[] = [];

function report(): void {
  const now: ServiceReport = { sessions: [...sessions], tokens, step: config.get('step') };
  writeFileSync('service.tmp', JSON.stringify(now));
  renameSync('service.tmp', 'service.json');
}

config.onChange(report);
for (;;) {
  const grant = await new Mutex(client, '/locks/witness').acquire();
  sessions.add(String(client.sessionId));
  tokens.push(grant.fence.token);
  report();
  console.log('connected');
  if (!grant.signal.aborted) await once(grant.signal, 'abort');
  await grant.release().catch(() => undefined);
}
