import type { Scope } from '@corral/live-config';
import {
  type CurrentRelease,
  type InstanceIdentity,
  type Level,
  type PreflightRequest,
  releaseFor,
  type ReleaseNumbers,
} from '@corral/live-config/internal';
import { SharedWatches } from '../config/shared-watches.js';
import type { HostingParts } from './end-record.js';

/** Whether subscribers may be given different releases, or be asked about theirs. */
export const hasQuestions = ({ rollout, watch }: CurrentRelease): boolean =>
  (rollout ?? watch?.survey ?? watch?.goingBack) !== undefined;

/** Follows the rollouts and the preflight of one application. All subscribers of the application at a platform share one watch. */
export class ApplicationWatch {
  /** A level is set only during its rollout, and while the watch of its release asks for counts. */
  readonly current: Partial<Record<Level, CurrentRelease>> = {};
  readonly #stable: Record<Level, number> = { defaults: 0, own: 0 };
  preflight: PreflightRequest | undefined;
  readonly #stops: readonly (() => void)[];

  /** `changed` is not called for a release without a rollout or a watch. */
  constructor({ client, reader }: Omit<HostingParts, 'clock'>, scope: Scope, changed: () => void) {
    const watches = SharedWatches.of(client, reader.root);
    const follow = (level: Level, of: Scope): (() => void) =>
      watches.followCurrent(of, {
        onValue: ({ current }) => {
          const before = this.current[level];
          this.current[level] = hasQuestions(current) ? current : undefined;
          this.#stable[level] = current.stable?.release ?? 0;
          if ((before ?? this.current[level]) !== undefined) changed();
        },
      });
    const onPreflight = (request: PreflightRequest | undefined): void => {
      this.preflight = request;
      if (request !== undefined) changed();
    };
    this.#stops = [
      follow('defaults', { namespace: scope.namespace }),
      follow('own', scope),
      watches.followPreflight(scope, { onValue: onPreflight }),
    ];
  }

  /** The releases that a connected subscriber is given now. */
  releasesFor(instance: InstanceIdentity): ReleaseNumbers {
    const at = (level: Level): number => {
      const current = this.current[level];
      return (current && releaseFor(current, instance)?.release) ?? this.#stable[level];
    };
    return { release: at('own'), defaultsRelease: at('defaults') };
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }
}
