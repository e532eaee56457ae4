import type { LeaseTimes } from '../clients.js';
import type { ClientRules } from '../corral/client-rules.js';
import type { NetworkCounts } from '../network.js';

/** The one argument of a generator, as JSON. */
export interface GeneratorSetup {
  readonly team: string;
  readonly processes: number;
  readonly ports: readonly number[];
  readonly times: LeaseTimes & { readonly sessionTimeoutMs: number };
  /** Without rules, the servers are etcd's. */
  readonly rules: ClientRules | undefined;
}

export type GeneratorCommand = 'build' | 'settle' | 'recover' | 'recoverFromRestart' | 'count';

/** A generator answers each command when it is done. */
export interface GeneratorAnswer {
  readonly counts: NetworkCounts;
  /** In a recovery, the time until its pools and subscribers were current. */
  readonly consumersMs: number;
}
