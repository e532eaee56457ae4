import type { Logger } from '@corral/primitives';
import { AgentSetupError } from '@corral/run';

/**
 * One result of examining a database.
 *
 * - `error`: the agent refuses to start.
 * - `unready`: the agent starts, but a failover would not succeed.
 * - `restart`: a change takes effect at the next restart, whose moment the operator chooses.
 * - `change`: the agent changes this when it starts.
 * - `warning`: something does not survive a failover, or may cause trouble later.
 */
export interface Finding {
  readonly kind: 'error' | 'unready' | 'restart' | 'change' | 'warning';
  /** Names the cause and the remedy. */
  readonly text: string;
}

/** Logs the findings before an agent starts. @throws AgentSetupError with every `error` */
export function enforce(findings: readonly Finding[], logger: Logger): void {
  const errors = findings.filter(({ kind }) => kind === 'error');
  if (errors.length > 0) throw new AgentSetupError(errors.map(({ text }) => text).join('\n'));
  for (const { kind, text } of findings) logger(kind === 'change' ? 'info' : 'warn', text, { finding: kind });
}
