import type { Finding } from '../routes/route-rule.js';

/** A route, a job or a callee that does worse in a group than before. */
export interface RouteSuspicion {
  readonly kind: 'route';
  readonly group: string;
  readonly text: string;
  readonly finding: Finding;
}

/** Replicas of an application that have ended abruptly. */
export interface CrashSuspicion {
  readonly kind: 'crash';
  readonly application: string;
  readonly text: string;
  readonly crashed: readonly string[];
  /** The newest release on which one of them has crashed. */
  readonly lastCrashedRelease: number;
  readonly programs: readonly string[] | undefined;
  /** How long a replica must survive without the change. It is absent if the endings prove nothing, and then there is no experiment. */
  readonly survivalMs: number | undefined;
  /** The longest time for which one of them has run the changes, or 0 if none has said. */
  readonly longestLifeMs: number;
  /** If only new processes have crashed, these are the older ones, which show nothing by surviving. */
  readonly bystanders: ReadonlySet<string> | undefined;
  /** Whether a running process would soon crash again with the change, if that is the cause. A leak or a bad start would not show. */
  readonly isRepeatable: boolean;
  /** Whether an earlier experiment has taken the same crashes for ended, and they have come back. */
  readonly hasRecurred?: true;
  /** Whether one of the replicas was registered, so that callers miss it. */
  readonly hadCallers: boolean;
}

export type Suspicion = CrashSuspicion | RouteSuspicion;

/** Identifies a fault across rounds. */
export const faultOf = (suspicion: Suspicion): string =>
  suspicion.kind === 'crash'
    ? suspicion.application
    : [suspicion.group, suspicion.finding.route, suspicion.finding.symptom].join();

/** Whether there is enough evidence to call the release a suspect. */
export const isEstablished = (suspicion: Suspicion): boolean =>
  suspicion.kind === 'crash' || suspicion.finding.level === 'proven';

/** Harmless releases log errors too, as when they turn on debugging, and hosts or scripts fall silent without any release. */
export const deservesTest = (suspicion: Suspicion): boolean =>
  suspicion.kind === 'crash'
    ? suspicion.survivalMs !== undefined
    : suspicion.finding.level === 'proven' && suspicion.finding.symptom !== 'logged';
