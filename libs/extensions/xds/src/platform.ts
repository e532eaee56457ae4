import type { ProblemError } from '@corral/api';
import type { Scope } from '@corral/live-config';
import type { InstanceIdentity } from '@corral/live-config/internal';
import type { ChangeListener } from '@corral/serving';
import type { HostClock } from '@corral/timing';

/** The platform's feed of the traffic documents that one proxy is to see. */
export interface ConfigFeed {
  readonly event: { readonly revision: string; readonly text: string } | undefined;
  onChange(listener: ChangeListener): () => void;
}

type FeedTarget = InstanceIdentity & Scope & { readonly profiles: readonly string[] };

/** The parts of the platform through which xDS reaches the ensemble. Their classes in the platform document them. */
export interface XdsPlatform {
  readonly ensemble: { readonly clock: HostClock; deadline(): AbortSignal; within<T>(work: Promise<T>): Promise<T> };
  readonly feeds: {
    during<T>(target: FeedTarget, ready: AbortSignal, use: (feed: ConfigFeed) => Promise<T>): Promise<T>;
  };
  readonly awaited: { readonly names: ReadonlyMap<string, string>; onChange(listener: () => void): () => void };
  readonly problemOf: (error: unknown) => ProblemError;
}
