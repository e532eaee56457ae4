/** What the registry says about an instance that may be the process of a subscriber. */
export interface RegisteredProcess {
  readonly id: string;
  readonly host?: string | undefined;
  readonly incarnation?: string | undefined;
  /** An `ailing` instance is not ready or fails its checks, which a release may repair. An operator keeps calls from a `withheld` one. */
  readonly duty: 'serving' | 'ailing' | 'withheld';
  /** Why the instance gets no calls. */
  readonly reason?: string | undefined;
}

/** Finds the registered instances that have one of these ids, in any service. */
export type ProcessFinder = (ids: ReadonlySet<string>, signal?: AbortSignal) => Promise<readonly RegisteredProcess[]>;

/** Says that a caller keeps its calls from an instance, because they have failed there. */
export interface SetAsideReport {
  /** The id of the instance. */
  readonly id: string;
  readonly caller: string;
  readonly reason: string;
}

/** Lets the instances that a caller has set aside count as ailing, so that they are not chosen as canaries, and do not soak. */
export const withSetAside = (
  processes: readonly RegisteredProcess[],
  reports: readonly SetAsideReport[],
): RegisteredProcess[] =>
  processes.map((process) => {
    const report = process.duty === 'serving' ? reports.find(({ id }) => id === process.id) : undefined;
    return report ? { ...process, duty: 'ailing', reason: `the caller ${report.caller} has set it aside` } : process;
  });

/** Asks the callers of the services that have an instance with one of these ids which instances they have set aside. */
export type SetAsideFinder = (ids: ReadonlySet<string>, signal?: AbortSignal) => Promise<readonly SetAsideReport[]>;
