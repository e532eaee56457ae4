/** Lists the options of a `ConfigStore` and its calls. A wrong option fails with an `InvalidInputError` that names it. */
import type { OptionNames } from '@corral/primitives';
import { withTrafficCheck } from '../plan/traffic/traffic-documents.js';
import type {
  ConfigStoreOptions,
  MergeOptions,
  PublishOptions,
  ReleaseNote,
  ReleaseRequest,
  RemoveOptions,
  RollbackOptions,
} from '../records/types.js';
import { checkOptionNames, checkWhole } from '../values/check-value.js';
import { checkText } from '../values/names.js';
import { clockOf, type ConfigClient } from '../znodes/client-port.js';

const STORE_OPTIONS: OptionNames<ConfigStoreOptions> = {
  author: true,
  keys: true,
  validators: true,
  applicationValidators: true,
  gates: true,
  findProcesses: true,
  releasesRetained: true,
  root: true,
  logger: true,
  clock: true,
};

export const PUBLISH_OPTIONS: OptionNames<PublishOptions> = { wait: true, signal: true };

const NOTE: OptionNames<Omit<ReleaseNote, 'signal'>> = {
  author: true,
  comment: true,
  expectedRelease: true,
  fence: true,
};

const JUDGING = { allowRefusals: true, allowSlower: true, watchMs: true } as const;

export const MERGE_OPTIONS: OptionNames<MergeOptions> = { reapply: true, renamedFrom: true, take: true, keep: true };

export const mergeOptionsOf = ({ keep, reapply, renamedFrom, take }: MergeOptions): MergeOptions => ({
  reapply,
  renamedFrom,
  take,
  keep,
});

export const RELEASE_REQUEST: OptionNames<ReleaseRequest> = {
  scope: true,
  changes: true,
  edits: true,
  promotedFrom: true,
  schemas: true,
  ...NOTE,
  rollout: true,
  strategy: true,
  ...JUDGING,
  source: true,
  file: true,
  ...MERGE_OPTIONS,
  revert: true,
  isVerbatim: true,
  force: true,
  emergency: true,
  forMs: true,
};

export const ROLLBACK_OPTIONS: OptionNames<RollbackOptions> = {
  ...NOTE,
  withSchemas: true,
  withSecrets: true,
  force: true,
  rollout: true,
  strategy: true,
  ...JUDGING,
  ...PUBLISH_OPTIONS,
};

export const REMOVE_OPTIONS: OptionNames<RemoveOptions> = { ...NOTE, force: true, signal: true };

const RELEASES_RETAINED = 200;

/** Validates the options of a store, and fills in the defaults. */
export function checkStoreOptions(client: ConfigClient, options: ConfigStoreOptions) {
  checkOptionNames(options, STORE_OPTIONS);
  const { author = 'unknown', clock, keys, releasesRetained = RELEASES_RETAINED, root } = options;
  const { applicationValidators = new Map<string, never>(), logger = () => undefined, validators = [] } = options;
  checkWhole('releasesRetained', releasesRetained, 1);
  return {
    author: checkText('author', author),
    clock: clockOf(client, clock),
    findProcesses: options.findProcesses,
    gates: options.gates,
    keys,
    logger,
    releasesRetained,
    root,
    validators,
    applicationValidators: withTrafficCheck(applicationValidators),
  };
}
