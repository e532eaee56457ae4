import { BadVersionError, type CallOptions, type Client } from '@corral/client';
import { compareAndSet } from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { readFacts } from './read-facts.js';
import { reasonsToStay } from './reasons-to-stay.js';

/** Holds who may stop until when, by instance, in milliseconds since 1970. */
const PATH = '/corral/stops';
const RESERVE_MS_DEFAULT = 60_000;

export interface MayStopOptions extends CallOptions {
  /** How long the instance may take to stop; 60,000. Until then, other instances do not count on it. 0 reserves nothing. */
  readonly reserveMs?: number;
  /** One with its own options, such as its root. It stays open. */
  readonly registry?: Registry;
}

/** Whether an instance may stop. */
export interface StopAnswer {
  readonly mayStop: boolean;
  /** Whether any service, failover group or shard group has the id. A wrong id may always stop. */
  readonly isKnown: boolean;
  /** Why the instance may not stop. */
  readonly reasons: readonly string[];
  /** When the reservation ends, in milliseconds since 1970 by the clock of the caller. */
  readonly reservedUntilMs?: number;
}

/**
 * Whether an instance may stop, and reserves the stop: of two callers that could only stop one after the other, the second hears no. The instance has the same
 * id in the registry, in failover groups and as a worker of shards. Clocks of callers have to agree within a small part of `reserveMs`.
 */
export async function mayStop(client: Client, instance: string, options: MayStopOptions = {}): Promise<StopAnswer> {
  const { registry = new Registry(client), reserveMs = RESERVE_MS_DEFAULT, ...call } = options;
  const { wallClockMs } = client.lifetime.host.clock;
  await client.ensurePath(PATH, { mode: 'persistent', parents: 'persistent', ...call });
  const attempt = async (): Promise<StopAnswer> => {
    await client.sync(PATH, call);
    // Read before the facts: a stop that is reserved meanwhile changes the version.
    const { data, stat } = await client.get(PATH, call);
    const nowMs = wallClockMs();
    const reserved = decode(data).filter(([, untilMs]) => untilMs > nowMs);
    const facts = await readFacts(client, registry, instance, call);
    const reasons = reasonsToStay(instance, facts, new Set(reserved.map(([id]) => id)));
    const { isKnown } = facts;
    if (reasons.length > 0 || reserveMs === 0) return { mayStop: reasons.length === 0, isKnown, reasons };
    const reservedUntilMs = wallClockMs() + reserveMs;
    const next = Object.fromEntries([...reserved, [instance, reservedUntilMs]]);
    await client.set(PATH, JSON.stringify(next), { version: stat.version, ...call });
    return { mayStop: true, isKnown, reasons, reservedUntilMs };
  };
  return compareAndSet(attempt, { shouldRetry: (error) => error instanceof BadVersionError });
}

/** What cannot be read reserves nothing. */
function decode(data: Buffer): [string, number][] {
  try {
    const entries = Object.entries((JSON.parse(data.toString('utf8')) ?? {}) as Record<string, unknown>);
    return entries.filter((entry): entry is [string, number] => typeof entry[1] === 'number');
  } catch {
    return [];
  }
}
