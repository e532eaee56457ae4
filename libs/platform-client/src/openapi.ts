// Generated from the OpenAPI document of the platform by "npm run client-types". Do not edit.

export interface paths {
  readonly '/v1/config/namespaces': { readonly get: operations['NamespacesController_namespaces'] };
  readonly '/v1/config/namespaces/{namespace}/applications': {
    readonly get: operations['NamespacesController_applications'];
  };
  readonly '/v1/config/rollouts': { readonly get: operations['NamespacesController_rollouts'] };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents': {
    readonly get: operations['DocumentsController_list'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents/{name}': {
    readonly get: operations['DocumentsController_read'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases': {
    readonly get: operations['ReleasesController_history'];
    readonly post: operations['ReleasesController_publish'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/check': {
    readonly post: operations['ReleasesController_check'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/preflight': {
    readonly post: operations['ReleasesController_preflight'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}': {
    readonly get: operations['ReleasesController_release'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}/acknowledgement': {
    readonly get: operations['ReleasesController_acknowledgement'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}/rollback': {
    readonly post: operations['ReleasesController_rollback'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/diff': {
    readonly get: operations['ReleasesController_diff'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/status': {
    readonly get: operations['RolloutsController_status'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}': {
    readonly delete: operations['RolloutsController_remove'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/rollout/promote': {
    readonly post: operations['RolloutsController_promote'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/rollout/abort': {
    readonly post: operations['RolloutsController_abort'];
  };
  readonly '/v1/config/namespaces/{namespace}/policy': {
    readonly get: operations['PolicyController_read'];
    readonly put: operations['PolicyController_write'];
  };
  readonly '/v1/config/namespaces/{namespace}/approvals': { readonly get: operations['PolicyController_list'] };
  readonly '/v1/config/namespaces/{namespace}/approvals/{id}': { readonly get: operations['PolicyController_one'] };
  readonly '/v1/config/namespaces/{namespace}/approvals/{id}/approve': {
    readonly post: operations['PolicyController_approve'];
  };
  readonly '/v1/config/namespaces/{namespace}/approvals/{id}/reject': {
    readonly post: operations['PolicyController_reject'];
  };
  readonly '/v1/config/namespaces/{namespace}/plan': { readonly post: operations['DeliveryController_plan'] };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}/emergency-rollback': {
    readonly post: operations['DeliveryController_emergencyRollback'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/schemas/{name}': {
    readonly get: operations['SchemasController_read'];
    readonly put: operations['SchemasController_write'];
    readonly delete: operations['SchemasController_remove'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/reveal': {
    readonly post: operations['SecretsController_value'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents/{name}/reveal': {
    readonly post: operations['SecretsController_document'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers': {
    readonly get: operations['SubscribersController_list'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}/acknowledgement': {
    readonly post: operations['SubscribersController_acknowledge'];
  };
  readonly '/v1/config/namespaces/{namespace}/spring': { readonly get: operations['SpringController_state'] };
  readonly '/v1/config/namespaces/{namespace}/spring/import': { readonly post: operations['SpringController_take'] };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/effective': {
    readonly get: operations['EffectiveController_effective'];
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/watch': {
    readonly get: operations['EffectiveController_watch'];
  };
  readonly '/v1/registry/summary': { readonly get: operations['HistoryController_summary'] };
  readonly '/v1/registry/summary/watch': { readonly get: operations['HistoryController_watch'] };
  readonly '/v1/registry/services/{service}/events': { readonly get: operations['HistoryController_events'] };
  readonly '/v1/registry/services/{service}/checks': { readonly get: operations['HistoryController_checks'] };
  readonly '/v1/registry/services': { readonly get: operations['ServicesController_list'] };
  readonly '/v1/registry/services/{service}/instances': {
    readonly get: operations['InstancesController_list'];
    readonly post: operations['LeasesController_register'];
  };
  readonly '/v1/registry/services/{service}/instances/{id}': {
    readonly get: operations['InstancesController_one'];
    readonly delete: operations['LeasesController_leave'];
    readonly patch: operations['LeasesController_update'];
  };
  readonly '/v1/registry/services/{service}/instances/{id}/availability': {
    readonly patch: operations['InstancesController_change'];
  };
  readonly '/v1/registry/services/{service}/watch': { readonly get: operations['InstancesController_watch'] };
  readonly '/v1/registry/services/{service}/instances/{id}/heartbeat': {
    readonly put: operations['LeasesController_heartbeat'];
  };
  readonly '/v1/registry/services/{service}/instances/{id}/drain': {
    readonly post: operations['LeasesController_drain'];
  };
  readonly '/v1/registry/services/{service}/static-instances/{id}': {
    readonly put: operations['StaticInstancesController_register'];
    readonly delete: operations['StaticInstancesController_deregister'];
  };
  readonly '/v1/registry/heartbeats': { readonly post: operations['HeartbeatsController_renew'] };
  readonly '/v1/locks/{name}/leases': { readonly post: operations['LocksController_acquire'] };
  readonly '/v1/locks': { readonly get: operations['LocksController_list'] };
  readonly '/v1/locks/{name}': { readonly get: operations['LocksController_state'] };
  readonly '/v1/locks/{name}/watch': { readonly get: operations['LocksController_watch'] };
  readonly '/v1/locks/{name}/leases/{leaseId}/heartbeat': { readonly put: operations['LocksController_renew'] };
  readonly '/v1/locks/{name}/leases/{leaseId}': { readonly delete: operations['LocksController_release'] };
  readonly '/v1/semaphores/{name}/leases': { readonly post: operations['SemaphoresController_acquire'] };
  readonly '/v1/semaphores/{name}/permits': { readonly put: operations['SemaphoresController_resize'] };
  readonly '/v1/semaphores': { readonly get: operations['SemaphoresController_list'] };
  readonly '/v1/semaphores/{name}': { readonly get: operations['SemaphoresController_state'] };
  readonly '/v1/semaphores/{name}/watch': { readonly get: operations['SemaphoresController_watch'] };
  readonly '/v1/semaphores/{name}/leases/{leaseId}/heartbeat': {
    readonly put: operations['SemaphoresController_renew'];
  };
  readonly '/v1/semaphores/{name}/leases/{leaseId}': { readonly delete: operations['SemaphoresController_release'] };
  readonly '/v1/elections/{name}/leases': { readonly post: operations['ElectionsController_campaign'] };
  readonly '/v1/elections': { readonly get: operations['ElectionsController_list'] };
  readonly '/v1/elections/{name}': { readonly get: operations['ElectionsController_state'] };
  readonly '/v1/elections/{name}/watch': { readonly get: operations['ElectionsController_watch'] };
  readonly '/v1/elections/{name}/leases/{leaseId}/heartbeat': { readonly put: operations['ElectionsController_renew'] };
  readonly '/v1/elections/{name}/leases/{leaseId}': { readonly delete: operations['ElectionsController_release'] };
  readonly '/v1/failover': { readonly get: operations['FailoverController_list'] };
  readonly '/v1/failover/{group}': { readonly get: operations['FailoverController_status'] };
  readonly '/v1/failover/{group}/watch': { readonly get: operations['FailoverController_watch'] };
  readonly '/v1/failover/{group}/switchover': { readonly post: operations['FailoverController_switchover'] };
  readonly '/v1/failover/{group}/failover': { readonly post: operations['FailoverController_force'] };
  readonly '/v1/failover/{group}/pause': { readonly post: operations['FailoverController_pause'] };
  readonly '/v1/failover/{group}/resume': { readonly post: operations['FailoverController_resume'] };
  readonly '/v1/failover/{group}/confirm-fenced': { readonly post: operations['FailoverController_confirmFenced'] };
  readonly '/v1/sharding': { readonly get: operations['ShardGroupsController_list'] };
  readonly '/v1/sharding/{group}': {
    readonly get: operations['ShardGroupsController_status'];
    readonly put: operations['ShardGroupsController_create'];
    readonly delete: operations['ShardGroupsController_delete'];
  };
  readonly '/v1/sharding/{group}/plan': { readonly post: operations['ShardGroupsController_plan'] };
  readonly '/v1/sharding/{group}/apply': { readonly post: operations['ShardGroupsController_apply'] };
  readonly '/v1/sharding/{group}/move': { readonly post: operations['ShardGroupsController_move'] };
  readonly '/v1/sharding/{group}/owners': { readonly get: operations['ShardOwnersController_owners'] };
  readonly '/v1/sharding/{group}/owners/watch': { readonly get: operations['ShardOwnersController_watch'] };
  readonly '/v1/sharding/{group}/owner': { readonly get: operations['ShardOwnersController_owner'] };
  readonly '/v1/sharding/{group}/workers': { readonly post: operations['ShardWorkersController_join'] };
  readonly '/v1/sharding/{group}/workers/{leaseId}/report': {
    readonly put: operations['ShardWorkersController_report'];
  };
  readonly '/v1/sharding/{group}/workers/{leaseId}/watch': { readonly get: operations['ShardWorkersController_watch'] };
  readonly '/v1/sharding/{group}/workers/{leaseId}': { readonly delete: operations['ShardWorkersController_leave'] };
  readonly '/v1/registry/services/{service}/instances/{id}/may-stop': {
    readonly post: operations['StopsController_askForInstance'];
  };
  readonly '/v1/sharding/{group}/workers/{id}/may-stop': { readonly post: operations['StopsController_askForWorker'] };
  readonly '/v1/identity': { readonly get: operations['IdentityController_status'] };
  readonly '/v1/identity/bundle': { readonly get: operations['IdentityController_bundle'] };
  readonly '/v1/identity/services/{service}/certificates': { readonly post: operations['IdentityController_issue'] };
  readonly '/v1/identity/rotate': { readonly post: operations['IdentityController_rotate'] };
  readonly '/health/live': { readonly get: operations['HealthController_live'] };
  readonly '/health/ready': { readonly get: operations['HealthController_ready'] };
  readonly '/v1/me': { readonly get: operations['MeController_who'] };
  readonly '/metrics': { readonly get: operations['MetricsController_scrape'] };
  readonly '/v1/prometheus/targets': { readonly get: operations['TargetsController_targets'] };
  readonly '/v1/mesh/namespaces/{namespace}': { readonly get: operations['MeshStatusController_status'] };
  readonly '/v1/ensemble': { readonly get: operations['MembersController_state'] };
  readonly '/v1/ensemble/watch': { readonly get: operations['MembersController_watch'] };
  readonly '/v1/ensemble/series': { readonly get: operations['MembersController_series'] };
  readonly '/v1/changes': { readonly get: operations['ChangesController_list'] };
  readonly '/v1/overview/problems': { readonly get: operations['OverviewController_problems'] };
  readonly '/v1/overview/applications': { readonly get: operations['OverviewController_applications'] };
  readonly '/v1/overview/search': { readonly get: operations['OverviewController_search'] };
  readonly '/v1/znodes': {
    readonly get: operations['ZnodesController_read'];
    readonly post: operations['ZnodesController_create'];
    readonly delete: operations['ZnodesController_delete'];
  };
  readonly '/v1/znodes/watch': { readonly get: operations['ZnodesController_watch'] };
  readonly '/v1/znodes/children': { readonly get: operations['ZnodesController_children'] };
  readonly '/v1/znodes/count': { readonly get: operations['ZnodesController_count'] };
  readonly '/v1/znodes/data': { readonly put: operations['ZnodesController_set'] };
  readonly '/v1/sessions': { readonly get: operations['SessionsController_list'] };
  readonly '/v1/sessions/{id}': { readonly delete: operations['SessionsController_close'] };
  readonly '/v1/znodes/watchers': { readonly get: operations['WatchersController_list'] };
}
export type webhooks = Record<string, never>;
export interface components {
  schemas: {
    readonly FenceDto: { readonly path: string; readonly token: number };
    readonly ChangeDto: {
      readonly profile?: string;
      readonly name: string;
      readonly format?: 'json' | 'yaml' | 'properties' | 'text' | 'env' | 'toml';
      readonly content?: string;
      readonly encrypted?: boolean;
      readonly delete?: boolean;
    };
    readonly SourceDto: { readonly plan: string; readonly commit?: string };
    readonly WaitDto: { readonly share: number; readonly timeoutMs: number };
    readonly StageSelectDto: { readonly labels?: { readonly [key: string]: unknown }; readonly percent?: number };
    readonly StageDto: {
      readonly name?: string;
      readonly select: components['schemas']['StageSelectDto'];
      readonly soakMs: number;
      readonly gate?: string;
      readonly gateTimeoutMs?: number;
      readonly promote?: 'auto' | 'manual';
    };
    readonly RolloutDto: { readonly stages: readonly components['schemas']['StageDto'][] };
    readonly PublishDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
      readonly strategy?: string;
      readonly source?: components['schemas']['SourceDto'];
      readonly wait?: components['schemas']['WaitDto'];
      readonly rollout?: components['schemas']['RolloutDto'];
    };
    readonly CheckReleaseDto: {
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
    };
    readonly PreflightDto: {
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
      readonly timeoutMs?: number;
      readonly defaults?: readonly components['schemas']['ChangeDto'][];
    };
    readonly RollbackDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly rollout?: components['schemas']['RolloutDto'];
      readonly withSchemas?: boolean;
      readonly strategy?: string;
      readonly wait?: components['schemas']['WaitDto'];
    };
    readonly PromoteDto: { readonly release?: number; readonly stage?: number };
    readonly AbortDto: { readonly reason: string };
    readonly PolicyDto: {
      readonly strategies?: { readonly [key: string]: unknown };
      readonly requiredStrategy?: string;
      readonly requireApproval: boolean;
    };
    readonly RejectDto: { readonly reason: string };
    readonly DesiredScopeDto: {
      readonly application?: string;
      readonly documents: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
    };
    readonly PlanDto: {
      readonly scopes: readonly components['schemas']['DesiredScopeDto'][];
      readonly prune?: boolean;
      readonly partial?: boolean;
      readonly resumes?: string;
    };
    readonly EmergencyRollbackDto: {
      readonly reason: string;
      readonly author?: string;
      readonly wait?: components['schemas']['WaitDto'];
    };
    readonly SchemaDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly schema: { readonly [key: string]: unknown };
    };
    readonly RevealValueDto: { readonly path: string; readonly profiles?: readonly string[] };
    readonly RevealDocumentDto: { readonly profile?: string; readonly release?: number };
    readonly AcknowledgementDto: {
      readonly revision: string;
      readonly error?: string;
      readonly profiles?: readonly string[];
    };
    readonly SpringImportDto: {
      readonly applications?: readonly string[];
      readonly defaults?: boolean;
      readonly document?: string;
      readonly author?: string;
      readonly comment?: string;
    };
    readonly OperatorChangeDto: { readonly status?: 'UP' | 'DOWN' | 'DRAINING'; readonly weight?: number };
    readonly CheckDto: {
      readonly kind: 'http' | 'tcp' | 'grpc';
      readonly path?: string;
      readonly statuses?: readonly number[];
      readonly serviceName?: string;
      readonly port?: number;
      readonly tls?: boolean;
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
    };
    readonly RegisterDto: {
      readonly port?: number;
      readonly sslPort?: number;
      readonly metadata?: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight?: number;
      readonly version?: string;
      readonly status?: 'UP' | 'DOWN' | 'DRAINING';
      readonly check?: components['schemas']['CheckDto'];
      readonly id?: string;
      readonly address: string;
      readonly ttlMs?: number;
    };
    readonly UpdateInstanceDto: {
      readonly port?: number;
      readonly sslPort?: number;
      readonly metadata?: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight?: number;
      readonly version?: string;
      readonly status?: 'UP' | 'DOWN' | 'DRAINING';
      readonly check?: components['schemas']['CheckDto'];
      readonly address?: string;
    };
    readonly DrainDto: { readonly graceMs: number };
    readonly StaticInstanceDto: {
      readonly port?: number;
      readonly sslPort?: number;
      readonly metadata?: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight?: number;
      readonly version?: string;
      readonly status?: 'UP' | 'DOWN' | 'DRAINING';
      readonly check?: components['schemas']['CheckDto'];
      readonly address: string;
    };
    readonly HeartbeatDto: { readonly service: string; readonly id: string; readonly leaseId?: string };
    readonly HeartbeatsDto: { readonly heartbeats: readonly components['schemas']['HeartbeatDto'][] };
    readonly AcquireDto: { readonly ttlMs: number; readonly waitMs?: number; readonly id?: string };
    readonly AcquirePermitDto: {
      readonly ttlMs: number;
      readonly waitMs?: number;
      readonly id?: string;
      readonly permits: number;
    };
    readonly PermitsDto: { readonly permits: number };
    readonly SwitchoverDto: {
      readonly to?: string;
      readonly askedBy?: string;
      readonly timeoutMs?: number;
      readonly acceptDataLoss?: boolean;
    };
    readonly HandoffsDto: { readonly total?: number; readonly perWorker?: number; readonly perZone?: number };
    readonly CreateGroupDto: {
      readonly shards?: number;
      readonly names?: readonly string[];
      readonly splitAt?: readonly string[];
      readonly replicas?: number;
      readonly stateModel?: 'OnlineOffline' | 'LeaderStandby' | 'MasterSlave';
      readonly strategy?: 'even' | 'rendezvous' | 'bounded-hash';
      readonly tags?: readonly string[];
      readonly needs?: { readonly [key: string]: number };
      readonly shardNeeds?: { readonly [key: string]: unknown };
      readonly loadTolerance?: number;
      readonly patienceMs?: number;
      readonly lostWorkersMax?: number;
      readonly handoffs?: components['schemas']['HandoffsDto'];
    };
    readonly PinDto: { readonly shard: string; readonly worker: string; readonly role?: string };
    readonly SplitDto: { readonly shard: string; readonly at: string };
    readonly ChangeGroupDto: {
      readonly without?: readonly string[];
      readonly with?: readonly string[];
      readonly shards?: number;
      readonly names?: readonly string[];
      readonly pin?: components['schemas']['PinDto'];
      readonly unpin?: string;
      readonly split?: components['schemas']['SplitDto'];
      readonly merge?: readonly string[];
      readonly isPaused?: boolean;
    };
    readonly ApplyDto: {
      readonly without?: readonly string[];
      readonly with?: readonly string[];
      readonly shards?: number;
      readonly names?: readonly string[];
      readonly pin?: components['schemas']['PinDto'];
      readonly unpin?: string;
      readonly split?: components['schemas']['SplitDto'];
      readonly merge?: readonly string[];
      readonly isPaused?: boolean;
      readonly hash?: string;
    };
    readonly MoveDto: {
      readonly shard: string;
      readonly worker: string;
      readonly role?: string;
      readonly timeoutMs?: number;
    };
    readonly JoinDto: {
      readonly zone?: string;
      readonly weight?: number;
      readonly tags?: readonly string[];
      readonly capacities?: { readonly [key: string]: number };
      readonly shardLoads?: { readonly [key: string]: number };
      readonly isDraining?: boolean;
      readonly id: string;
      readonly ttlMs: number;
      readonly waitMs?: number;
    };
    readonly ShardKeysDto: {
      readonly kind: 'hashed' | 'named' | 'range';
      readonly count?: number;
      readonly from?: string;
      readonly to?: string;
    };
    readonly HeldShardDto: {
      readonly shard: string;
      readonly role: string;
      readonly epoch: number;
      readonly keys: components['schemas']['ShardKeysDto'];
    };
    readonly ReportDto: {
      readonly zone?: string;
      readonly weight?: number;
      readonly tags?: readonly string[];
      readonly capacities?: { readonly [key: string]: number };
      readonly shardLoads?: { readonly [key: string]: number };
      readonly isDraining?: boolean;
      readonly revision: string;
      readonly problems?: { readonly [key: string]: string };
      readonly shards: readonly components['schemas']['HeldShardDto'][];
      readonly waitMs?: number;
    };
    readonly SigningRequestDto: { readonly csr: string };
    readonly RotateDto: {
      readonly certificate?: string;
      readonly key?: string;
      readonly builtIn?: boolean;
      readonly force?: boolean;
    };
    readonly CreateZnodeDto: {
      readonly path: string;
      readonly data: string;
      readonly encoding?: 'utf8' | 'base64';
      readonly sequential?: boolean;
      readonly createParents?: boolean;
    };
    readonly SetZnodeDto: {
      readonly path: string;
      readonly data: string;
      readonly encoding?: 'utf8' | 'base64';
      readonly version: number;
    };
    readonly AcknowledgementReport: {
      readonly summary: string;
      readonly release: number;
      readonly subscribers: number;
      readonly acknowledged: number;
      readonly reached: boolean;
      readonly lagging: readonly string[];
      readonly failed: readonly { readonly instanceId: string; readonly error: string }[];
      readonly rollbackTo?: number;
      readonly laggingCount: number;
      readonly failedCount: number;
    };
    readonly ApplicationList: { readonly applications: readonly string[] };
    readonly ApplicationSummaries: {
      readonly applications: readonly {
        readonly namespace: string;
        readonly application: string;
        readonly last?: {
          readonly release: number;
          readonly author: string;
          readonly comment: string;
          readonly createdAtMs: number;
        };
      }[];
    };
    readonly Approval: {
      readonly id: string;
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly kind: 'release' | 'removal';
      readonly status: 'approved' | 'outdated' | 'pending' | 'rejected';
      readonly base: number;
      readonly author: string;
      readonly comment: string;
      readonly createdAtMs: number;
      readonly changes: readonly components['schemas']['DocumentChange'][];
      readonly schemas: readonly string[];
      readonly decision?: {
        readonly by: string;
        readonly atMs: number;
        readonly reason?: string;
        readonly release?: number;
      };
    };
    readonly ApprovalDetails: {
      readonly id: string;
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly kind: 'release' | 'removal';
      readonly status: 'approved' | 'outdated' | 'pending' | 'rejected';
      readonly base: number;
      readonly author: string;
      readonly comment: string;
      readonly createdAtMs: number;
      readonly changes: readonly components['schemas']['DocumentChange'][];
      readonly schemas: readonly string[];
      readonly decision?: {
        readonly by: string;
        readonly atMs: number;
        readonly reason?: string;
        readonly release?: number;
      };
      readonly documents: readonly components['schemas']['DocumentDiff'][];
      readonly schemaDiffs: readonly components['schemas']['DocumentDiff'][];
    };
    readonly ApprovalList: { readonly approvals: readonly components['schemas']['Approval'][] };
    readonly AuthorityStatus: {
      readonly id: string;
      readonly subject: string;
      readonly isBuiltIn: boolean;
      readonly state: 'pending' | 'signing' | 'retiring';
      readonly expiresAtMs: number;
      readonly signsFromMs: number;
      readonly trustedUntilMs?: number;
    };
    readonly ChangeList: {
      readonly changes: readonly {
        readonly atMs: number;
        readonly kind: 'application' | 'service' | 'failover-group' | 'shard-group' | 'znode' | 'session';
        readonly name: string;
        readonly text: string;
        readonly by?: string;
      }[];
    };
    readonly CheckResults: {
      readonly checks: readonly {
        readonly id: string;
        readonly health: 'passing' | 'failing' | 'unknown';
        readonly reason?: string;
        readonly atMs: number;
      }[];
    };
    readonly ChildPage: {
      readonly total: number;
      readonly children: readonly {
        readonly name: string;
        readonly childCount: number;
        readonly sizeBytes: number;
        readonly isEphemeral: boolean;
      }[];
    };
    readonly CreatedShardGroup: { readonly created: boolean };
    readonly DescendantCount: { readonly descendants: number };
    readonly Document: {
      readonly profile?: string;
      readonly name: string;
      readonly format: 'json' | 'yaml' | 'properties' | 'text';
      readonly content: string;
      readonly hash: string;
      readonly sizeBytes: number;
      readonly encrypted: boolean;
    };
    readonly DocumentChange: {
      readonly profile?: string;
      readonly name: string;
      readonly kind: 'added' | 'changed' | 'removed';
    };
    readonly DocumentDiff: {
      readonly profile?: string;
      readonly name: string;
      readonly kind: 'added' | 'changed' | 'removed';
      readonly values: readonly components['schemas']['ValueChange'][];
      readonly text: string;
    };
    readonly DocumentInfo: {
      readonly profile?: string;
      readonly name: string;
      readonly format: 'json' | 'yaml' | 'properties' | 'text';
      readonly hash: string;
      readonly sizeBytes: number;
      readonly encrypted: boolean;
    };
    readonly DocumentList: { readonly documents: readonly components['schemas']['DocumentInfo'][] };
    readonly EffectiveConfiguration: {
      readonly revision: string;
      readonly release: number;
      readonly defaultsRelease: number;
      readonly values: { readonly [key: string]: unknown };
      readonly documents: readonly {
        readonly name: string;
        readonly format: 'json' | 'yaml' | 'properties' | 'text';
        readonly content: string;
        readonly value: unknown;
      }[];
    };
    readonly Ensemble: {
      readonly revision: string;
      readonly members: readonly {
        readonly id?: number;
        readonly address: string;
        readonly state:
          'leader' | 'follower' | 'observer' | 'standalone' | 'read-only' | 'looking' | 'unreachable' | 'unknown';
        readonly problem?: string;
        readonly lag?: number;
        readonly zxid?: string;
        readonly connections?: number;
        readonly outstandingRequests?: number;
        readonly znodes?: number;
        readonly version?: string;
      }[];
    };
    readonly EnsembleSeries: {
      readonly intervalMs: number;
      readonly points: readonly {
        readonly atMs: number;
        readonly requestsPerSecond?: number;
        readonly latencyMs?: number;
      }[];
    };
    readonly FailoverGroup: {
      readonly group: string;
      readonly active?: {
        readonly id: string;
        readonly address?: string;
        readonly token: number;
        readonly sinceMs: number;
      };
      readonly candidates: readonly {
        readonly id: string;
        readonly priority: number;
        readonly address?: string;
        readonly problem?: string;
        readonly fencingError?: string;
        readonly obstacle?: string;
        readonly changedAtMs: number;
        readonly replication?: {
          readonly role: 'starting' | 'primary' | 'standby' | 'joining' | 'detached';
          readonly position?: { readonly timeline: number; readonly offset: string };
          readonly joined?: number;
          readonly detachedFrom?: number;
          readonly isComplete?: boolean;
          readonly activePosition?: { readonly timeline: number; readonly offset: string };
          readonly isHeldOver?: boolean;
          readonly isForeign?: boolean;
          readonly isStray?: boolean;
          readonly isAdoptable?: boolean;
          readonly outdatedRecord?: string;
          readonly timelineMax?: number;
          readonly condition?: {
            readonly unready?: string;
            readonly warnings?: readonly string[];
            readonly acknowledgingCount?: number;
            readonly notSynchronous?: string;
            readonly timelineMax?: number;
          };
          readonly acknowledges: boolean;
          readonly neverPromote?: boolean;
          readonly lagMax?: number;
          readonly failsafeAddress?: string;
        };
        readonly lag?: number;
        readonly ineligible?: string;
      }[];
      readonly transitions: readonly components['schemas']['FailoverTransition'][];
      readonly paused?: { readonly askedBy: string; readonly sinceMs: number };
      readonly replication?: {
        readonly timeline: number;
        readonly synchronousCount: number;
        readonly members: readonly string[];
        readonly isFailsafe: boolean;
      };
      readonly readiness?: {
        readonly state: 'ready' | 'not-ready' | 'unknown';
        readonly reasons: readonly string[];
        readonly commitsBlocked?: string;
        readonly notSynchronous?: string;
        readonly warnings: readonly string[];
      };
      readonly revision: string;
    };
    readonly FailoverGroupList: { readonly groups: readonly string[] };
    readonly FailoverTransition: {
      readonly from?: string;
      readonly to: string;
      readonly cause:
        'first-start' | 'restart' | 'crash' | 'unhealthy' | 'shutdown' | 'switchover' | 'failover' | 'fail-back';
      readonly askedBy?: string;
      readonly oldActive?: 'stopped' | 'fenced' | 'unfenced';
      readonly beganAtMs: number;
      readonly activeAtMs: number;
    };
    readonly GrpcCheck: {
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly kind: 'grpc';
      readonly port?: number;
      readonly tls?: boolean;
      readonly serviceName?: string;
    };
    readonly HeartbeatsReport: {
      readonly renewed: number;
      readonly gone: readonly { readonly service: string; readonly id: string; readonly reason: string }[];
    };
    readonly HeldLease: {
      readonly leaseId: string;
      readonly ttlMs: number;
      readonly heartbeatEveryMs: number;
      readonly expiresAtMs: number;
      readonly fence: { readonly token: number; readonly path: string };
    };
    readonly HoldersState: {
      readonly name: string;
      readonly revision: string;
      readonly holders: readonly { readonly id: string; readonly token: number }[];
      readonly waiting: readonly { readonly id: string; readonly token: number }[];
    };
    readonly HttpCheck: {
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly kind: 'http';
      readonly path?: string;
      readonly port?: number;
      readonly tls?: boolean;
      readonly statuses?: readonly number[];
    };
    readonly IdentityStatus: {
      readonly enabled: boolean;
      readonly trustDomain: string;
      readonly certificateLifetimeMs: number;
      readonly authorities: readonly components['schemas']['AuthorityStatus'][];
      readonly problem?: string;
    };
    readonly Instance: {
      readonly service: string;
      readonly id: string;
      readonly address: string;
      readonly port?: number;
      readonly sslPort?: number;
      readonly metadata: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight: number;
      readonly version?: string;
      readonly status: 'UP' | 'DOWN' | 'DRAINING';
      readonly check?:
        components['schemas']['HttpCheck'] | components['schemas']['TcpCheck'] | components['schemas']['GrpcCheck'];
      readonly uriSpec?: components['schemas']['UriTemplate'];
      readonly health: 'passing' | 'failing' | 'unknown';
      readonly registeredAtMs: number;
      readonly serviceType: 'DYNAMIC' | 'STATIC' | 'PERMANENT' | 'DYNAMIC_SEQUENTIAL';
      readonly lease?: components['schemas']['InstanceLease'];
      readonly preserved?: true;
      readonly guarded?: true;
    };
    readonly InstanceChanges: {
      readonly service: string;
      readonly revision: string;
      readonly preserved: boolean;
      readonly guarded: boolean;
      readonly added: readonly components['schemas']['Instance'][];
      readonly updated: readonly components['schemas']['Instance'][];
      readonly removed: readonly string[];
    };
    readonly InstanceEvents: {
      readonly events: readonly {
        readonly atMs: number;
        readonly id: string;
        readonly state: 'up' | 'failing' | 'draining' | 'down' | 'guarded' | 'gone';
      }[];
    };
    readonly InstanceLease: { readonly leaseId: string; readonly ttlMs: number };
    readonly InstanceList: {
      readonly service: string;
      readonly revision: string;
      readonly preserved: boolean;
      readonly guarded: boolean;
      readonly instances: readonly components['schemas']['Instance'][];
    };
    readonly IssuedCertificate: {
      readonly bundle: string;
      readonly issuerId: string;
      readonly spiffeId: string;
      readonly certificate: string;
      readonly issuedAtMs: number;
      readonly expiresAtMs: number;
    };
    readonly LeasedInstance: {
      readonly instance: components['schemas']['Instance'];
      readonly lease: { readonly leaseId: string; readonly ttlMs: number; readonly heartbeatEveryMs: number };
    };
    readonly Liveness: { readonly status: 'live' };
    readonly Me: {
      readonly name: string;
      readonly isAuthenticated: boolean;
      readonly isAdminOfEverything: boolean;
      readonly grants: readonly {
        readonly role: 'viewer' | 'reader' | 'writer' | 'admin';
        readonly namespace?: string;
        readonly services?: string;
        readonly locks?: string;
        readonly failover?: string;
        readonly sharding?: string;
      }[];
    };
    readonly MeshAccessRule: {
      readonly from?: readonly string[];
      readonly plaintext?: boolean;
      readonly methods?: readonly string[];
      readonly paths?: readonly string[];
    };
    readonly MeshProxy: {
      readonly id: string;
      readonly service: string;
      readonly kind?: 'envoy' | 'grpc';
      readonly hasIdentity: boolean;
      readonly release: number;
      readonly rejection?: { readonly release: number; readonly error: string };
      readonly certificateExpiresAtMs?: number;
      readonly certificateError?: string;
    };
    readonly MeshServicePolicy: {
      readonly service: string;
      readonly mtls: 'permissive' | 'strict';
      readonly audit: boolean;
      readonly allow?: readonly components['schemas']['MeshAccessRule'][];
      readonly deny: readonly components['schemas']['MeshAccessRule'][];
    };
    readonly MeshStatus: {
      readonly release: number;
      readonly rolloutRelease?: number;
      readonly error?: string;
      readonly trustDomain?: string;
      readonly defaults: {
        readonly mtls: 'permissive' | 'strict';
        readonly audit: boolean;
        readonly defaultDeny: boolean;
      };
      readonly policies: readonly components['schemas']['MeshServicePolicy'][];
      readonly proxies: readonly components['schemas']['MeshProxy'][];
    };
    readonly NameList: { readonly names: readonly string[] };
    readonly NamespaceList: { readonly namespaces: readonly string[] };
    readonly NamespacePlan: {
      readonly hash: string;
      readonly scopes: readonly components['schemas']['ScopePlan'][];
      readonly unchanged: number;
    };
    readonly NamespacePolicy: {
      readonly strategies: {
        readonly [key: string]: { readonly stages: readonly components['schemas']['RolloutStage'][] };
      };
      readonly requiredStrategy?: string;
      readonly requireApproval: boolean;
    };
    readonly PreflightReport: {
      readonly summary: string;
      readonly accepted: readonly { readonly application: string; readonly instanceId: string }[];
      readonly rejected: readonly {
        readonly error: string;
        readonly application: string;
        readonly instanceId: string;
      }[];
      readonly unknown: readonly {
        readonly reason: string;
        readonly application: string;
        readonly instanceId: string;
      }[];
    };
    readonly ProblemList: {
      readonly problems: readonly {
        readonly kind: 'application' | 'failover-group' | 'shard-group';
        readonly name: string;
        readonly text: string;
        readonly isCritical: boolean;
      }[];
    };
    readonly PrometheusTargetGroup: {
      readonly targets: readonly string[];
      readonly labels: { readonly [key: string]: string };
    };
    readonly Readiness: {
      readonly status: 'ready';
      readonly ensemble: 'connecting' | 'connected' | 'suspended' | 'reconnected' | 'lost' | 'read-only' | 'closed';
    };
    readonly Release: {
      readonly source?: { readonly plan: string; readonly commit?: string };
      readonly approvedBy?: string;
      readonly emergency?: true;
      readonly release: number;
      readonly parent: number;
      readonly author: string;
      readonly comment: string;
      readonly createdAtMs: number;
      readonly rollbackOf?: number;
      readonly staged?: true;
      readonly withdrawn?: string;
      readonly changes: readonly components['schemas']['DocumentChange'][];
      readonly documents: readonly components['schemas']['DocumentInfo'][];
      readonly schemas: readonly string[];
    };
    readonly ReleaseDiff: {
      readonly from: number;
      readonly to: number;
      readonly documents: readonly components['schemas']['DocumentDiff'][];
    };
    readonly ReleaseList: { readonly releases: readonly components['schemas']['Release'][] };
    readonly ReleaseResult: {
      readonly release: components['schemas']['Release'];
      readonly acknowledgement?: components['schemas']['AcknowledgementReport'];
    };
    readonly RevealedValue: { readonly value: unknown };
    readonly Rollout: {
      readonly release: number;
      readonly base: number;
      readonly stages: readonly components['schemas']['RolloutStage'][];
      readonly stage: number;
      readonly status: 'soaking' | 'awaiting-promotion';
      readonly hasSelected?: boolean;
      readonly stageStartedAtMs: number;
      readonly startedAtMs: number;
    };
    readonly RolloutList: { readonly rollouts: readonly components['schemas']['ScopeStatus'][] };
    readonly RolloutOutcome: {
      readonly release: number;
      readonly base: number;
      readonly outcome: 'completed' | 'aborted' | 'rolled-back';
      readonly stage: number;
      readonly reason: string;
      readonly atMs: number;
    };
    readonly RolloutStage: {
      readonly name?: string;
      readonly select:
        | { readonly labels: { readonly [key: string]: string | readonly string[] } }
        | { readonly percent: number }
        | { readonly percent: number; readonly labels: { readonly [key: string]: string | readonly string[] } };
      readonly requestedPercent?: number;
      readonly soakMs: number;
      readonly gate?: string;
      readonly gateTimeoutMs?: number;
      readonly promote?: 'auto' | 'manual';
    };
    readonly ScopePlan: {
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly release: number;
      readonly step: number;
      readonly documents: readonly components['schemas']['DocumentDiff'][];
      readonly schemas: readonly { readonly name: string; readonly kind: 'added' | 'changed' | 'removed' }[];
      readonly unmanaged: readonly string[];
      readonly outsideEdits: readonly { readonly release: number; readonly author: string; readonly comment: string }[];
      readonly instances: readonly string[];
      readonly rollingOut?: number;
      readonly errors: readonly string[];
    };
    readonly ScopeStatus: {
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly release: number;
      readonly lastRelease: number;
      readonly rollout?: components['schemas']['Rollout'];
      readonly lastRollout?: components['schemas']['RolloutOutcome'];
      readonly removal?: {
        readonly release: number;
        readonly author: string;
        readonly comment: string;
        readonly atMs: number;
      };
    };
    readonly SearchMatches: {
      readonly matches: readonly {
        readonly kind: 'application' | 'instance';
        readonly name: string;
        readonly id?: string;
        readonly address?: string;
      }[];
    };
    readonly ServiceList: { readonly services: readonly string[] };
    readonly ServiceSummaries: {
      readonly revision: string;
      readonly services: readonly {
        readonly service: string;
        readonly changedAtMs: number;
        readonly instances: number;
        readonly up: number;
        readonly failing: number;
        readonly draining: number;
        readonly down: number;
        readonly guarded: number;
        readonly zones: readonly string[];
        readonly versions: readonly string[];
      }[];
    };
    readonly SessionPage: {
      readonly total: number;
      readonly sessions: readonly {
        readonly id: string;
        readonly timeoutMs: number;
        readonly ephemeralCount: number;
        readonly ephemerals: readonly string[];
        readonly connection?: {
          readonly member: string;
          readonly address: string;
          readonly connectedAtMs: number;
          readonly requestCount: number;
          readonly outstandingRequests: number;
          readonly latencyMsAvg: number;
          readonly latencyMsMax: number;
          readonly identities?: readonly string[];
          readonly watchCount?: number;
        };
      }[];
      readonly silent: readonly { readonly address: string; readonly problem: string }[];
    };
    readonly ShardAssignment: {
      readonly revision: string;
      readonly shards: readonly {
        readonly shard: string;
        readonly role: string;
        readonly epoch: number;
        readonly keys:
          | { readonly kind: 'hashed'; readonly count: number }
          | { readonly kind: 'named' }
          | { readonly kind: 'range'; readonly from: string; readonly to?: string };
      }[];
    };
    readonly ShardGroup: {
      readonly group: string;
      readonly definition: {
        readonly shards:
          | { readonly kind: 'hashed'; readonly count: number }
          | { readonly kind: 'named'; readonly names: readonly string[] }
          | {
              readonly kind: 'ranges';
              readonly ranges: readonly {
                readonly shard: string;
                readonly from: string;
                readonly parents?: readonly string[];
              }[];
              readonly nextNumber: number;
            };
        readonly replicas: number;
        readonly stateModel:
          | ('OnlineOffline' | 'LeaderStandby' | 'MasterSlave')
          | {
              readonly roles: readonly { readonly name: string; readonly limit?: number | 'replicas' }[];
              readonly transitions: readonly (readonly unknown[])[];
            };
        readonly strategy: 'even' | 'rendezvous' | 'bounded-hash';
        readonly tags: readonly string[];
        readonly needs: { readonly [key: string]: number };
        readonly shardNeeds: { readonly [key: string]: { readonly [key: string]: number } };
        readonly loadTolerance: number;
        readonly patienceMs: number;
        readonly lostWorkersMax: number;
        readonly handoffs: { readonly total: number; readonly perWorker: number; readonly perZone: number };
      };
      readonly isPaused: boolean;
      readonly pins: readonly { readonly shard: string; readonly worker: string; readonly role?: string }[];
      readonly workers: readonly {
        readonly id: string;
        readonly zone?: string;
        readonly weight?: number;
        readonly tags?: readonly string[];
        readonly capacities?: { readonly [key: string]: number };
        readonly isDraining?: boolean;
        readonly awaySinceMs?: number;
        readonly shardCount: number;
        readonly problems: { readonly [key: string]: string };
      }[];
      readonly unserved: readonly string[];
      readonly movingCount: number;
      readonly shortages: readonly {
        readonly shard: string;
        readonly missing: number;
        readonly reason: 'workers' | 'capacity';
      }[];
      readonly maintenance?: { readonly lostWorkers: readonly string[] };
    };
    readonly ShardGroupList: { readonly groups: readonly string[] };
    readonly ShardOfKey: {
      readonly shard: string;
      readonly owners: readonly {
        readonly instance: string;
        readonly role: string;
        readonly epoch: number;
        readonly keys?:
          | { readonly kind: 'hashed'; readonly count: number }
          | { readonly kind: 'named' }
          | { readonly kind: 'range'; readonly from: string; readonly to?: string };
      }[];
      readonly key: string;
    };
    readonly ShardOwnerChanges: {
      readonly group: string;
      readonly revision: string;
      readonly shards: readonly {
        readonly shard: string;
        readonly owners: readonly {
          readonly instance: string;
          readonly role: string;
          readonly epoch: number;
          readonly keys?:
            | { readonly kind: 'hashed'; readonly count: number }
            | { readonly kind: 'named' }
            | { readonly kind: 'range'; readonly from: string; readonly to?: string };
        }[];
      }[];
    };
    readonly ShardOwners: {
      readonly group: string;
      readonly revision: string;
      readonly shards: readonly {
        readonly shard: string;
        readonly owners: readonly {
          readonly instance: string;
          readonly role: string;
          readonly epoch: number;
          readonly keys?:
            | { readonly kind: 'hashed'; readonly count: number }
            | { readonly kind: 'named' }
            | { readonly kind: 'range'; readonly from: string; readonly to?: string };
        }[];
      }[];
      readonly keys:
        | { readonly kind: 'hashed'; readonly count: number }
        | { readonly kind: 'named'; readonly names: readonly string[] }
        | {
            readonly kind: 'ranges';
            readonly ranges: readonly {
              readonly shard: string;
              readonly from: string;
              readonly parents?: readonly string[];
            }[];
            readonly nextNumber: number;
          };
    };
    readonly ShardPlan: {
      readonly hash: string;
      readonly moves: readonly {
        readonly shard: string;
        readonly from?: { readonly worker: string; readonly role: string };
        readonly to?: { readonly worker: string; readonly role: string };
      }[];
      readonly loads: readonly {
        readonly worker: string;
        readonly before: number;
        readonly after: number;
        readonly share: number;
      }[];
      readonly shortages: readonly {
        readonly shard: string;
        readonly missing: number;
        readonly reason: 'workers' | 'capacity';
      }[];
      readonly maintenance?: { readonly lostWorkers: readonly string[] };
      readonly expiresAtMs?: number;
    };
    readonly ShardWorkerLease: {
      readonly revision: string;
      readonly shards: readonly {
        readonly shard: string;
        readonly role: string;
        readonly epoch: number;
        readonly keys:
          | { readonly kind: 'hashed'; readonly count: number }
          | { readonly kind: 'named' }
          | { readonly kind: 'range'; readonly from: string; readonly to?: string };
      }[];
      readonly leaseId: string;
      readonly ttlMs: number;
      readonly heartbeatEveryMs: number;
      readonly expiresAtMs: number;
      readonly fence: { readonly token: number; readonly path: string };
    };
    readonly SpringState: {
      readonly application: string;
      readonly release: number;
      readonly contexts: readonly string[];
      readonly pending: number;
      readonly skipped: { readonly [key: string]: string };
      readonly refused: { readonly [key: string]: string };
    };
    readonly SpringStates: {
      readonly root: string;
      readonly applications: readonly components['schemas']['SpringState'][];
    };
    readonly SpringTaken: {
      readonly application: string;
      readonly contexts: readonly string[];
      readonly outcome: 'imported' | 'unchanged' | 'failed';
      readonly release?: number;
      readonly reason?: string;
    };
    readonly SpringTakeover: {
      readonly applications: readonly components['schemas']['SpringTaken'][];
      readonly skipped: { readonly [key: string]: string };
    };
    readonly StopAnswer: {
      readonly mayStop: boolean;
      readonly isKnown: boolean;
      readonly reasons: readonly string[];
      readonly reservedUntilMs?: number;
    };
    readonly Subscriber: {
      readonly instanceId: string;
      readonly profiles: readonly string[];
      readonly labels: { readonly [key: string]: string };
      readonly release: number;
      readonly defaultsRelease: number;
      readonly failed?: { readonly release: number; readonly defaultsRelease: number; readonly error: string };
      readonly owner?: string;
      readonly lags: boolean;
    };
    readonly SubscriberList: {
      readonly release: number;
      readonly subscribers: readonly components['schemas']['Subscriber'][];
    };
    readonly TcpCheck: {
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly kind: 'tcp';
      readonly port?: number;
    };
    readonly TrustBundle: { readonly bundle: string; readonly issuerId: string };
    readonly UriTemplate: { readonly parts: readonly { readonly value: string; readonly variable: boolean }[] };
    readonly ValueChange: {
      readonly path: string;
      readonly kind: 'added' | 'changed' | 'removed';
      readonly before?: unknown;
      readonly after?: unknown;
    };
    readonly WatcherList: {
      readonly total: number;
      readonly sessions: readonly string[];
      readonly silent: readonly { readonly address: string; readonly problem: string }[];
    };
    readonly WrittenZnode: { readonly path: string; readonly version: number };
    readonly Znode: {
      readonly path: string;
      readonly stat?: {
        readonly version: number;
        readonly childrenVersion: number;
        readonly aclVersion: number;
        readonly createdAtMs: number;
        readonly changedAtMs: number;
        readonly createdZxid: string;
        readonly changedZxid: string;
        readonly childrenZxid: string;
        readonly sizeBytes: number;
        readonly childCount: number;
        readonly session?: string;
      };
      readonly encoding?: 'utf8' | 'base64';
      readonly data?: string;
      readonly acl?: readonly string[];
      readonly revision: string;
    };
    readonly Problem: {
      readonly type:
        | 'urn:corral:problem:invalid-input'
        | 'urn:corral:problem:malformed-request'
        | 'urn:corral:problem:unauthenticated'
        | 'urn:corral:problem:forbidden'
        | 'urn:corral:problem:not-found'
        | 'urn:corral:problem:method-not-allowed'
        | 'urn:corral:problem:conflict'
        | 'urn:corral:problem:approval-required'
        | 'urn:corral:problem:held'
        | 'urn:corral:problem:fenced'
        | 'urn:corral:problem:unknown-host'
        | 'urn:corral:problem:too-large'
        | 'urn:corral:problem:unsupported-media-type'
        | 'urn:corral:problem:not-valid-configuration'
        | 'urn:corral:problem:too-many-requests'
        | 'urn:corral:problem:internal-error'
        | 'urn:corral:problem:ensemble-refused'
        | 'urn:corral:problem:ensemble-away'
        | 'urn:corral:problem:outcome-unknown'
        | 'urn:corral:problem:provider-unavailable'
        | 'urn:corral:problem:stopping'
        | 'urn:corral:problem:ca-unavailable'
        | 'urn:corral:problem:key-missing';
      readonly title: string;
      readonly status: number;
      readonly detail: string;
      readonly errors?: readonly { readonly field: string; readonly message: string }[];
      readonly requestId?: string;
      readonly currentRelease?: number;
      readonly documents?: readonly string[];
      readonly approval?: string;
      readonly rolloutRelease?: number;
    };
  };
  responses: never;
  parameters: never;
  requestBodies: never;
  headers: never;
  pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
  readonly NamespacesController_namespaces: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NamespaceList'] } };
    };
  };
  readonly NamespacesController_applications: {
    readonly parameters: {
      readonly query?: { readonly withRemoved?: boolean };
      readonly path: { readonly namespace: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ApplicationList'] } };
    };
  };
  readonly NamespacesController_rollouts: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['RolloutList'] } };
    };
  };
  readonly DocumentsController_list: {
    readonly parameters: {
      readonly query?: { readonly release?: number };
      readonly path: { readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['DocumentList'] } };
    };
  };
  readonly DocumentsController_read: {
    readonly parameters: {
      readonly query?: { readonly release?: number; readonly profile?: string };
      readonly path: { readonly name: string; readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Document'] } };
    };
  };
  readonly ReleasesController_history: {
    readonly parameters: {
      readonly query?: { readonly limit?: number; readonly before?: number };
      readonly path: { readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ReleaseList'] } };
    };
  };
  readonly ReleasesController_publish: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['PublishDto'] } };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['ReleaseResult'] } };
    };
  };
  readonly ReleasesController_check: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['CheckReleaseDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Release'] } };
    };
  };
  readonly ReleasesController_preflight: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['PreflightDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['PreflightReport'] } };
    };
  };
  readonly ReleasesController_release: {
    readonly parameters: {
      readonly path: { readonly release: number; readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Release'] } };
    };
  };
  readonly ReleasesController_acknowledgement: {
    readonly parameters: {
      readonly path: { readonly release: number; readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['AcknowledgementReport'] } };
    };
  };
  readonly ReleasesController_rollback: {
    readonly parameters: {
      readonly path: { readonly release: number; readonly namespace: string; readonly application: string };
    };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['RollbackDto'] } };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['ReleaseResult'] } };
    };
  };
  readonly ReleasesController_diff: {
    readonly parameters: {
      readonly query: { readonly from: number; readonly to: number };
      readonly path: { readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ReleaseDiff'] } };
    };
  };
  readonly RolloutsController_status: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ScopeStatus'] } };
    };
  };
  readonly RolloutsController_remove: {
    readonly parameters: {
      readonly query?: {
        readonly author?: string;
        readonly comment?: string;
        readonly expectedRelease?: number;
        readonly force?: boolean;
      };
      readonly path: { readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ScopeStatus'] } };
    };
  };
  readonly RolloutsController_promote: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['PromoteDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ScopeStatus'] } };
    };
  };
  readonly RolloutsController_abort: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['AbortDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ScopeStatus'] } };
    };
  };
  readonly PolicyController_read: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NamespacePolicy'] } };
    };
  };
  readonly PolicyController_write: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['PolicyDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NamespacePolicy'] } };
    };
  };
  readonly PolicyController_list: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ApprovalList'] } };
    };
  };
  readonly PolicyController_one: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly id: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ApprovalDetails'] } };
    };
  };
  readonly PolicyController_approve: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly id: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Approval'] } };
    };
  };
  readonly PolicyController_reject: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly id: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['RejectDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Approval'] } };
    };
  };
  readonly DeliveryController_plan: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['PlanDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NamespacePlan'] } };
    };
  };
  readonly DeliveryController_emergencyRollback: {
    readonly parameters: {
      readonly path: { readonly release: number; readonly application: string; readonly namespace: string };
    };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['EmergencyRollbackDto'] };
    };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['ReleaseResult'] } };
    };
  };
  readonly SchemasController_read: {
    readonly parameters: {
      readonly path: { readonly name: string; readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': { readonly [key: string]: unknown } | boolean } };
    };
  };
  readonly SchemasController_write: {
    readonly parameters: {
      readonly path: { readonly name: string; readonly namespace: string; readonly application: string };
    };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['SchemaDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ReleaseResult'] } };
    };
  };
  readonly SchemasController_remove: {
    readonly parameters: {
      readonly path: { readonly name: string; readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ReleaseResult'] } };
    };
  };
  readonly SecretsController_value: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['RevealValueDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['RevealedValue'] } };
    };
  };
  readonly SecretsController_document: {
    readonly parameters: {
      readonly path: { readonly name: string; readonly namespace: string; readonly application: string };
    };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['RevealDocumentDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Document'] } };
    };
  };
  readonly SubscribersController_list: {
    readonly parameters: { readonly path: { readonly namespace: string; readonly application: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['SubscriberList'] } };
    };
  };
  readonly SubscribersController_acknowledge: {
    readonly parameters: {
      readonly path: { readonly instance: string; readonly namespace: string; readonly application: string };
    };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['AcknowledgementDto'] };
    };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly SpringController_state: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['SpringStates'] } };
    };
  };
  readonly SpringController_take: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['SpringImportDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['SpringTakeover'] } };
    };
  };
  readonly EffectiveController_effective: {
    readonly parameters: {
      readonly query?: {
        readonly index?: string;
        readonly wait?: string;
        readonly profiles?: readonly string[];
        readonly instance?: string;
        readonly labels?: readonly string[];
        readonly acknowledge?: boolean;
        readonly secrets?: 'masked';
      };
      readonly path: { readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['EffectiveConfiguration'] } };
    };
  };
  readonly EffectiveController_watch: {
    readonly parameters: {
      readonly query?: {
        readonly index?: string;
        readonly wait?: string;
        readonly profiles?: readonly string[];
        readonly instance?: string;
        readonly labels?: readonly string[];
        readonly acknowledge?: boolean;
        readonly secrets?: 'masked';
      };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly namespace: string; readonly application: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'config';
            readonly data: components['schemas']['EffectiveConfiguration'];
          };
        };
      };
    };
  };
  readonly HistoryController_summary: {
    readonly parameters: { readonly query?: { readonly index?: string; readonly wait?: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ServiceSummaries'] } };
    };
  };
  readonly HistoryController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['ServiceSummaries'];
          };
        };
      };
    };
  };
  readonly HistoryController_events: {
    readonly parameters: { readonly path: { readonly service: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['InstanceEvents'] } };
    };
  };
  readonly HistoryController_checks: {
    readonly parameters: { readonly path: { readonly service: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['CheckResults'] } };
    };
  };
  readonly ServicesController_list: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ServiceList'] } };
    };
  };
  readonly InstancesController_list: {
    readonly parameters: {
      readonly query?: {
        readonly index?: string;
        readonly wait?: string;
        readonly tags?: readonly string[];
        readonly metadata?: readonly string[];
        readonly status?: 'UP' | 'DOWN' | 'DRAINING';
        readonly zone?: string;
        readonly version?: string;
        readonly healthy?: boolean;
      };
      readonly path: { readonly service: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['InstanceList'] } };
    };
  };
  readonly LeasesController_register: {
    readonly parameters: { readonly path: { readonly service: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['RegisterDto'] } };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['LeasedInstance'] } };
    };
  };
  readonly InstancesController_one: {
    readonly parameters: { readonly path: { readonly service: string; readonly id: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Instance'] } };
    };
  };
  readonly LeasesController_leave: {
    readonly parameters: {
      readonly query?: { readonly leaseId?: string };
      readonly path: { readonly id: string; readonly service: string };
    };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly LeasesController_update: {
    readonly parameters: {
      readonly query?: { readonly leaseId?: string };
      readonly path: { readonly id: string; readonly service: string };
    };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['UpdateInstanceDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['LeasedInstance'] } };
    };
  };
  readonly InstancesController_change: {
    readonly parameters: { readonly path: { readonly service: string; readonly id: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['OperatorChangeDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Instance'] } };
    };
  };
  readonly InstancesController_watch: {
    readonly parameters: {
      readonly query?: {
        readonly index?: string;
        readonly wait?: string;
        readonly tags?: readonly string[];
        readonly metadata?: readonly string[];
      };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly service: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream':
            | { readonly id: string; readonly event: 'full'; readonly data: components['schemas']['InstanceList'] }
            | { readonly id: string; readonly event: 'delta'; readonly data: components['schemas']['InstanceChanges'] };
        };
      };
    };
  };
  readonly LeasesController_heartbeat: {
    readonly parameters: {
      readonly query?: { readonly leaseId?: string };
      readonly path: { readonly id: string; readonly service: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['LeasedInstance'] } };
    };
  };
  readonly LeasesController_drain: {
    readonly parameters: {
      readonly query?: { readonly leaseId?: string };
      readonly path: { readonly id: string; readonly service: string };
    };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['DrainDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['LeasedInstance'] } };
    };
  };
  readonly StaticInstancesController_register: {
    readonly parameters: { readonly path: { readonly service: string; readonly id: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['StaticInstanceDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Instance'] } };
    };
  };
  readonly StaticInstancesController_deregister: {
    readonly parameters: { readonly path: { readonly service: string; readonly id: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly HeartbeatsController_renew: {
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['HeartbeatsDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HeartbeatsReport'] } };
    };
  };
  readonly LocksController_acquire: {
    readonly parameters: { readonly path: { readonly name: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['AcquireDto'] } };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['HeldLease'] } };
    };
  };
  readonly LocksController_list: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NameList'] } };
    };
  };
  readonly LocksController_state: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly path: { readonly name: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HoldersState'] } };
    };
  };
  readonly LocksController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly name: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['HoldersState'];
          };
        };
      };
    };
  };
  readonly LocksController_renew: {
    readonly parameters: { readonly path: { readonly name: string; readonly leaseId: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HeldLease'] } };
    };
  };
  readonly LocksController_release: {
    readonly parameters: { readonly path: { readonly name: string; readonly leaseId: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly SemaphoresController_acquire: {
    readonly parameters: { readonly path: { readonly name: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['AcquirePermitDto'] };
    };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['HeldLease'] } };
    };
  };
  readonly SemaphoresController_resize: {
    readonly parameters: { readonly path: { readonly name: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['PermitsDto'] } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly SemaphoresController_list: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NameList'] } };
    };
  };
  readonly SemaphoresController_state: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly path: { readonly name: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HoldersState'] } };
    };
  };
  readonly SemaphoresController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly name: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['HoldersState'];
          };
        };
      };
    };
  };
  readonly SemaphoresController_renew: {
    readonly parameters: { readonly path: { readonly name: string; readonly leaseId: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HeldLease'] } };
    };
  };
  readonly SemaphoresController_release: {
    readonly parameters: { readonly path: { readonly name: string; readonly leaseId: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly ElectionsController_campaign: {
    readonly parameters: { readonly path: { readonly name: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['AcquireDto'] } };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['HeldLease'] } };
    };
  };
  readonly ElectionsController_list: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['NameList'] } };
    };
  };
  readonly ElectionsController_state: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly path: { readonly name: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HoldersState'] } };
    };
  };
  readonly ElectionsController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly name: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['HoldersState'];
          };
        };
      };
    };
  };
  readonly ElectionsController_renew: {
    readonly parameters: { readonly path: { readonly name: string; readonly leaseId: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['HeldLease'] } };
    };
  };
  readonly ElectionsController_release: {
    readonly parameters: { readonly path: { readonly name: string; readonly leaseId: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly FailoverController_list: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['FailoverGroupList'] } };
    };
  };
  readonly FailoverController_status: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly path: { readonly group: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['FailoverGroup'] } };
    };
  };
  readonly FailoverController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly group: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['FailoverGroup'];
          };
        };
      };
    };
  };
  readonly FailoverController_switchover: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['SwitchoverDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['FailoverTransition'] } };
    };
  };
  readonly FailoverController_force: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['SwitchoverDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['FailoverTransition'] } };
    };
  };
  readonly FailoverController_pause: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly FailoverController_resume: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly FailoverController_confirmFenced: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly ShardGroupsController_list: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardGroupList'] } };
    };
  };
  readonly ShardGroupsController_status: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardGroup'] } };
    };
  };
  readonly ShardGroupsController_create: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['CreateGroupDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['CreatedShardGroup'] } };
    };
  };
  readonly ShardGroupsController_delete: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly ShardGroupsController_plan: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['ChangeGroupDto'] };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardPlan'] } };
    };
  };
  readonly ShardGroupsController_apply: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['ApplyDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardPlan'] } };
    };
  };
  readonly ShardGroupsController_move: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['MoveDto'] } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly ShardOwnersController_owners: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly path: { readonly group: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardOwners'] } };
    };
  };
  readonly ShardOwnersController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly group: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream':
            | { readonly id: string; readonly event: 'full'; readonly data: components['schemas']['ShardOwners'] }
            | {
                readonly id: string;
                readonly event: 'delta';
                readonly data: components['schemas']['ShardOwnerChanges'];
              };
        };
      };
    };
  };
  readonly ShardOwnersController_owner: {
    readonly parameters: { readonly query: { readonly key: string }; readonly path: { readonly group: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardOfKey'] } };
    };
  };
  readonly ShardWorkersController_join: {
    readonly parameters: { readonly path: { readonly group: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['JoinDto'] } };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['ShardWorkerLease'] } };
    };
  };
  readonly ShardWorkersController_report: {
    readonly parameters: { readonly path: { readonly group: string; readonly leaseId: string } };
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['ReportDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ShardWorkerLease'] } };
    };
  };
  readonly ShardWorkersController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
      readonly path: { readonly group: string; readonly leaseId: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['ShardAssignment'];
          };
        };
      };
    };
  };
  readonly ShardWorkersController_leave: {
    readonly parameters: { readonly path: { readonly group: string; readonly leaseId: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly StopsController_askForInstance: {
    readonly parameters: {
      readonly query?: { readonly wait?: string };
      readonly path: { readonly service: string; readonly id: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['StopAnswer'] } };
    };
  };
  readonly StopsController_askForWorker: {
    readonly parameters: {
      readonly query?: { readonly wait?: string };
      readonly path: { readonly group: string; readonly id: string };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['StopAnswer'] } };
    };
  };
  readonly IdentityController_status: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['IdentityStatus'] } };
    };
  };
  readonly IdentityController_bundle: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['TrustBundle'] } };
    };
  };
  readonly IdentityController_issue: {
    readonly parameters: { readonly path: { readonly service: string } };
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['SigningRequestDto'] };
    };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['IssuedCertificate'] } };
    };
  };
  readonly IdentityController_rotate: {
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['RotateDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['IdentityStatus'] } };
    };
  };
  readonly HealthController_live: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Liveness'] } };
    };
  };
  readonly HealthController_ready: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Readiness'] } };
    };
  };
  readonly MeController_who: {
    readonly responses: { readonly 200: { content: { readonly 'application/json': components['schemas']['Me'] } } };
  };
  readonly MetricsController_scrape: {
    readonly responses: { readonly 200: { content: { readonly 'text/plain': string } } };
  };
  readonly TargetsController_targets: {
    readonly parameters: {
      readonly query?: {
        readonly services?: readonly string[];
        readonly tags?: readonly string[];
        readonly metadata?: readonly string[];
      };
    };
    readonly responses: {
      readonly 200: {
        content: { readonly 'application/json': readonly components['schemas']['PrometheusTargetGroup'][] };
      };
    };
  };
  readonly MeshStatusController_status: {
    readonly parameters: { readonly path: { readonly namespace: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['MeshStatus'] } };
    };
  };
  readonly MembersController_state: {
    readonly parameters: { readonly query?: { readonly index?: string; readonly wait?: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['Ensemble'] } };
    };
  };
  readonly MembersController_watch: {
    readonly parameters: {
      readonly query?: { readonly index?: string; readonly wait?: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['Ensemble'];
          };
        };
      };
    };
  };
  readonly MembersController_series: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['EnsembleSeries'] } };
    };
  };
  readonly ChangesController_list: {
    readonly parameters: { readonly query?: { readonly limit?: number } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ChangeList'] } };
    };
  };
  readonly OverviewController_problems: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ProblemList'] } };
    };
  };
  readonly OverviewController_applications: {
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ApplicationSummaries'] } };
    };
  };
  readonly OverviewController_search: {
    readonly parameters: { readonly query?: { readonly text?: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['SearchMatches'] } };
    };
  };
  readonly ZnodesController_read: {
    readonly parameters: { readonly query: { readonly path: string } };
    readonly responses: { readonly 200: { content: { readonly 'application/json': components['schemas']['Znode'] } } };
  };
  readonly ZnodesController_create: {
    readonly requestBody: {
      readonly content: { readonly 'application/json': components['schemas']['CreateZnodeDto'] };
    };
    readonly responses: {
      readonly 201: { content: { readonly 'application/json': components['schemas']['WrittenZnode'] } };
    };
  };
  readonly ZnodesController_delete: {
    readonly parameters: {
      readonly query: { readonly path: string; readonly version?: number; readonly descendants?: number };
    };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly ZnodesController_watch: {
    readonly parameters: {
      readonly query: { readonly path: string };
      readonly header?: { readonly 'Last-Event-ID'?: string };
    };
    readonly responses: {
      readonly 200: {
        content: {
          readonly 'text/event-stream': {
            readonly id: string;
            readonly event: 'full';
            readonly data: components['schemas']['Znode'];
          };
        };
      };
    };
  };
  readonly ZnodesController_children: {
    readonly parameters: {
      readonly query: {
        readonly path: string;
        readonly offset?: number;
        readonly limit?: number;
        readonly contains?: string;
      };
    };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['ChildPage'] } };
    };
  };
  readonly ZnodesController_count: {
    readonly parameters: { readonly query: { readonly path: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['DescendantCount'] } };
    };
  };
  readonly ZnodesController_set: {
    readonly requestBody: { readonly content: { readonly 'application/json': components['schemas']['SetZnodeDto'] } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['WrittenZnode'] } };
    };
  };
  readonly SessionsController_list: {
    readonly parameters: { readonly query?: { readonly after?: string; readonly limit?: number } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['SessionPage'] } };
    };
  };
  readonly SessionsController_close: {
    readonly parameters: { readonly path: { readonly id: string } };
    readonly responses: { readonly 204: { content?: never } };
  };
  readonly WatchersController_list: {
    readonly parameters: { readonly query: { readonly path: string } };
    readonly responses: {
      readonly 200: { content: { readonly 'application/json': components['schemas']['WatcherList'] } };
    };
  };
}
