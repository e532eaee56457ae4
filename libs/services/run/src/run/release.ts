import type { ConfigSubscribeOptions, ConfigSubscriptionHandle, SubscribedConfig } from '@corral/api';
import type { ApplyOutcome, ConfigTree, ConfigValue } from '@corral/live-config';
import type { ConfigDocument } from '@corral/live-config/internal';
import type { Logger } from '@corral/primitives';

export interface Release {
  /** `12.3`: the release of the application, and that of its namespace's defaults. */
  readonly revision: string;
  readonly values: ConfigTree;
  /** By name; a text document is a string. */
  readonly documents: Readonly<Record<string, ConfigValue>>;
  /** The documents with their formats and texts, which say more about a value than its type. */
  readonly sources?: readonly ConfigDocument[];
  /** Masks the release's encrypted values in a text. It is absent while no server can say which those are. */
  readonly conceal?: ((text: string) => string | Promise<string>) | undefined;
}

export function numbersOf({ revision }: Release): { readonly release: number; readonly defaultsRelease: number } {
  const [release = 0, defaultsRelease = 0] = revision.split('.').map(Number);
  return { release, defaultsRelease };
}

/** Both methods reject a release by throwing. */
export interface ReleaseTarget {
  /** Has no effect on the process. */
  validate(release: Release): Promise<void>;
  /** `superseded` aborts when another release is wanted. Throwing its reason gives up without a rejection. */
  apply(release: Release, superseded: AbortSignal): Promise<ApplyOutcome>;
}

type Conceal = ConfigSubscriptionHandle['conceal'];

/** The options of a subscription that hand its releases to the target. */
export const deliverTo = (
  target: ReleaseTarget,
  logger: Logger,
  conceal: Conceal,
): Required<Pick<ConfigSubscribeOptions, 'apply' | 'validate'>> => ({
  validate: (config) => target.validate(releaseOf(config, conceal)),
  apply: (config, superseded) => {
    if (config.source === 'local-copy') logger('warn', 'using the local copy of the configuration');
    return target.apply(releaseOf(config, conceal), superseded);
  },
});

export const revisionOf = ({ defaultsRelease, release }: SubscribedConfig): string => `${release}.${defaultsRelease}`;

const releaseOf = (config: SubscribedConfig, conceal: Conceal): Release => ({
  revision: revisionOf(config),
  values: config.values,
  documents: Object.fromEntries([...config.documents.values()].map(({ name, value }) => [name, value])),
  sources: [...config.documents.values()],
  conceal: config.source === 'local-copy' ? undefined : (text) => conceal(text, config),
});
