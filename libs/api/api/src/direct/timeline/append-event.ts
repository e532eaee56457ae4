import {
  type CallOptions,
  type Client,
  ConnectionLossError,
  MultiError,
  type MultiOperation,
  NodeExistsError,
  ops,
} from '@corral/client';
import { encodeRecord } from '@corral/primitives';
import { compareAndSet } from '@corral/recipes/internal';
import { createHash } from 'node:crypto';
import type { EventDraft } from '../../contract/events/event.js';
import { EVENT_PATHS, prepareEvents } from './event-paths.js';

const TRIES_MAX = 8;

/**
 * The operation that stores an event in the transaction that causes it. Call `prepareEvents` first. The transaction fails with
 * `NodeExistsError` if the key was used within the retention.
 */
export function eventWrite(key: string, event: EventDraft): MultiOperation {
  const name = createHash('sha256').update(key).digest('hex').slice(0, 32);
  return ops.create(`${EVENT_PATHS.inbox}/${name}`, encodeRecord(event));
}

/** Stores an event once, however many processes append it under this key. */
export async function appendEvent(client: Client, key: string, event: EventDraft, call?: CallOptions): Promise<void> {
  const attempt = async (): Promise<void> => {
    await prepareEvents(client, call);
    await client.multi([eventWrite(key, event)], call);
  };
  try {
    await compareAndSet(attempt, { triesMax: TRIES_MAX, shouldRetry: (error) => error instanceof ConnectionLossError });
  } catch (error) {
    if (!(error instanceof MultiError && error.cause instanceof NodeExistsError)) throw error;
  }
}
