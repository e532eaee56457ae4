import { setTimeout as delay } from 'node:timers/promises';
import type { Deployment } from './group.js';

/** The longest time without an acknowledged write, when the primary's host dies or in a switchover. The host is restarted afterwards. */
export async function measureOutage(deployment: Deployment, event: 'crash' | 'switchover'): Promise<number> {
  const { hosts, production, writer } = deployment;
  const primary = await deployment.healthy();
  if (production?.keepsLogicalSlots === false) await production.recreateLogicalSlot(primary);
  const endQuery = await production?.startLongQuery(hosts[(hosts.indexOf(primary) + 2) % hosts.length]!);
  // At a random moment of the heartbeats.
  await delay(1000 + Math.random() * 1000);
  await writer.progress();
  const sinceMs = performance.now();
  if (event === 'crash') await primary.kill();
  else await deployment.switchover(primary, hosts[(hosts.indexOf(primary) + 1) % hosts.length]!);
  await writer.progress((port) => port !== primary.port);
  const outageMs = writer.longestGapMs(sinceMs);
  endQuery?.();
  primary.start();
  await deployment.healthy();
  return outageMs;
}
