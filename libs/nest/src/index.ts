export { ConfigNotReadyError } from '@corral/live-config';
export type { ActiveTerm } from '@corral/failover';
export type { Grant } from '@corral/recipes';
export { NoInstanceError } from '@corral/registry';
export type { OwnedShard } from '@corral/sharding';
export {
  InstancesUnknownError,
  NoShardOwnerError,
  ServiceTimeoutError,
  ServiceUnreachableError,
} from './clients/client-errors.js';
export { ServiceClient, type ServicePool } from './clients/service-client.js';
export type { ServiceClientOptions } from './clients/service-client.provider.js';
export type { ServiceClientSettings } from './clients/check-client-settings.js';
export type { GrpcOptions } from './clients/grpc-link.js';
export type { TcpOptions } from './clients/tcp-link.js';
export { ConfigHandlersFailedError, ConfigUsageError, ConfigValueMissingError } from './config/config-errors.js';
export { LiveConfigService } from './config/live-config.service.js';
export type { ConfigStream } from './config/config-stream.js';
export { ConfigValue, type ConfigValueOptions } from './config/config-value.decorator.js';
export { OnConfigChange } from './config/on-config-change.decorator.js';
export { ConfigClass, type TypedConfig, typedConfig, typedConfigToken } from './config/typed-config.js';
export { withLiveValues } from './config/with-live-values.js';
export { CorralApi } from './connection/corral-api.js';
export { CorralModule } from './corral.module.js';
export type {
  ConfigOptions,
  CorralModuleExtras,
  CorralOptions,
  CorralUses,
  PlatformOptions,
  SharedApi,
  SharedClient,
} from './corral-options.js';
export type { ActiveClientOptions } from './failover/active-client.js';
export { type ActiveMethodOptions, RunWhileActive } from './failover/run-while-active.decorator.js';
export { type CorralHealth, CorralHealthIndicator, type CorralHealthResult } from './health/corral.health.js';
export { CorralReadinessIndicator, type CorralReadinessResult } from './health/corral.readiness.js';
export type { HttpOptions } from './http/http-options.js';
export { ServiceHttp } from './http/service-http.js';
export { Exclusive } from './jobs/exclusive.decorator.js';
export { JobGrant } from './jobs/job-arguments.js';
export { Leader, type Leadership } from './jobs/leader.decorator.js';
export { CorralProcess } from './lifecycle/corral-process.js';
export type { JobOptions } from './names/job-scope.js';
export { loggerInto } from './nest-logging.js';
export type { ServiceOptions } from './registration/service-options.js';
export { type Listening, type RegistrarState, ServiceRegistrar } from './registration/service-registrar.js';
export { ServeShards } from './sharding/serve-shards.decorator.js';
export { ShardWorkers } from './sharding/shard-workers.js';
export * from './deprecated.js';
