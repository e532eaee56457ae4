import type { ConfigSnapshot } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import type { ConnectionStatus } from '../ports/ports.js';

/** Logs that a process starts on values that may be older than the release in force. */
export function warnIfStale({ release, source }: ConfigSnapshot, { state }: ConnectionStatus, log: Logger): void {
  const fields = { release, connection: state };
  if (source === 'local-copy') log('warn', 'starting with the local copy of the configuration', fields);
  if (source === 'read-only-member') log('warn', 'starting with a stale configuration from a read-only member', fields);
}
