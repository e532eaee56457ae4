import type { EffectiveConfig } from '@corral/live-config/internal';
import { NAME } from '../input/names.js';
import type { Feature, Operation } from '../operation.js';
import { DOCUMENT_OPERATIONS, type DocumentOperations } from './documents.js';
import { KEY_OPERATIONS, type KeyOperations } from './keys.js';
import { NAMESPACE_OPERATIONS, type NamespaceOperations } from './namespaces.js';
import { RELEASE_OPERATIONS, type ReleaseOperations } from './releases.js';
import { ROLLOUT_OPERATIONS, type RolloutOperations } from './rollouts.js';
import { SCHEDULE_OPERATIONS, type ScheduleOperations } from './schedule.js';
import { APPLICATION, RELEASE, type Scope } from './scope.js';
import type { ConfigSubscribeOptions, ConfigSubscriptionHandle } from './subscription.js';

export interface ConfigOperations
  extends
    DocumentOperations,
    KeyOperations,
    NamespaceOperations,
    ReleaseOperations,
    RolloutOperations,
    ScheduleOperations {}

export interface ConfigApi extends ConfigOperations {
  /** Returns the configuration that instances outside of a rollout see. Secrets are not decrypted. */
  readonly effective: Operation<Scope & { readonly profiles?: readonly string[] | undefined }, EffectiveConfig>;
  /** Subscribes to the configuration of an application. It resolves at once; call `started` on the handle to wait for the first release. */
  subscribe(scope: Scope | string, options?: ConfigSubscribeOptions): Promise<ConfigSubscriptionHandle>;
}

export const CONFIG: Feature<ConfigOperations> = {
  name: 'config',
  grpcService: 'corral.config.v1.Config',
  names: { namespace: NAME, application: APPLICATION, release: RELEASE, name: NAME, id: NAME },
  operations: {
    ...DOCUMENT_OPERATIONS,
    ...KEY_OPERATIONS,
    ...NAMESPACE_OPERATIONS,
    ...RELEASE_OPERATIONS,
    ...ROLLOUT_OPERATIONS,
    ...SCHEDULE_OPERATIONS,
  },
};
