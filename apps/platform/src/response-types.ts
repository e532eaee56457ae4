/**
 * The named schemas of the OpenAPI document, and the types that `npm run client-types` generates them from. Released names
 * must stay, because generated clients use them.
 */
import type * as api from '@corral/api';
import type * as failover from '@corral/failover';
import type * as identity from '@corral/identity';
import type * as config from '@corral/live-config';
import type * as configInternal from '@corral/live-config/internal';
import type * as mesh from '@corral/mesh';
import type * as registry from '@corral/registry';
import type * as sharding from '@corral/sharding';
import type { Me } from './features/admin/admin.service.js';
import type { ChangeList } from './features/admin/changes/dto/change-response.dto.js';
import type { Liveness, Readiness } from './features/admin/health/health-response.dto.js';
import type { EnsembleSeries, EnsembleView } from './features/admin/members/dto/members-response.dto.js';
import type {
  ApplicationSummaries,
  ProblemList,
  SearchMatches,
} from './features/admin/overview/dto/overview-response.dto.js';
import type { SessionPage } from './features/admin/sessions/dto/session-response.dto.js';
import type { WatcherList } from './features/admin/sessions/dto/watchers-response.dto.js';
import type {
  ChildPage,
  DescendantCount,
  WrittenZnode,
  ZnodeView,
} from './features/admin/znodes/dto/znode-response.dto.js';
import type { IdentityStatus } from './features/identity/dto/identity-response.dto.js';
import type { InstanceEvents } from './features/registry/dto/summary-response.dto.js';
import type { StopAnswer } from './features/stops/may-stop.js';
import type { TargetGroup } from './protocols/prometheus/target-group.js';
import type { MeshStatus, ProxyStatus, ServicePolicy } from './protocols/xds/status/mesh-status.dto.js';

// An augmentation, because the transport must not import the features.
declare module './transport/http/openapi/response.decorators.js' {
  interface ResponseTypes {
    AcknowledgementReport: config.AcknowledgementReport;
    ApplicationList: api.ApplicationList;
    ApplicationSummaries: ApplicationSummaries;
    Approval: config.Approval;
    ApprovalDetails: config.ApprovalDetails;
    ApprovalList: api.ApprovalList;
    AuthorityStatus: identity.AuthorityStatus;
    ChangeList: ChangeList;
    CheckResults: api.CheckResults;
    ChildPage: ChildPage;
    CreatedShardGroup: api.CreatedGroup;
    DescendantCount: DescendantCount;
    Document: configInternal.StoredDocument;
    DocumentChange: configInternal.DocumentChangeInfo;
    DocumentDiff: configInternal.DocumentDiff;
    DocumentInfo: configInternal.DocumentInfo;
    DocumentList: api.DocumentList;
    EffectiveConfiguration: api.EffectiveDocument;
    Ensemble: EnsembleView;
    EnsembleSeries: EnsembleSeries;
    FailoverGroup: api.GroupView;
    FailoverGroupList: api.GroupList;
    FailoverTransition: failover.Transition;
    GrpcCheck: registry.GrpcCheckSpec;
    HeartbeatsReport: api.HeartbeatsReport;
    HeldLease: api.HeldLease;
    HoldersState: api.HoldersState;
    HttpCheck: registry.HttpCheckSpec;
    IdentityStatus: IdentityStatus;
    Instance: registry.ServiceInstance;
    InstanceChanges: api.InstanceChanges;
    InstanceEvents: InstanceEvents;
    InstanceLease: registry.InstanceLease;
    InstanceList: api.InstanceList;
    IssuedCertificate: identity.IssuedCertificate;
    LeasedInstance: api.LeaseView;
    Liveness: Liveness;
    Me: Me;
    MeshAccessRule: mesh.AccessRule;
    MeshProxy: ProxyStatus;
    MeshServicePolicy: ServicePolicy;
    MeshStatus: MeshStatus;
    NameList: api.NameList;
    NamespaceList: api.NamespaceList;
    NamespacePlan: config.NamespacePlan;
    NamespacePolicy: config.NamespacePolicy;
    PreflightReport: config.PreflightReport;
    ProblemList: ProblemList;
    PrometheusTargetGroup: TargetGroup;
    Readiness: Readiness;
    Release: config.ReleaseInfo;
    ReleaseDiff: configInternal.ReleaseDiff;
    ReleaseList: api.ReleaseList;
    ReleaseResult: config.ReleaseResult;
    RevealedValue: api.RevealedValue;
    Rollout: configInternal.RolloutState;
    RolloutList: api.RolloutList;
    RolloutOutcome: configInternal.RolloutOutcome;
    RolloutStage: configInternal.StageSpec;
    ScopePlan: config.ScopePlan;
    ScopeStatus: config.ScopeStatus;
    SearchMatches: SearchMatches;
    ServiceList: api.ServiceList;
    ServiceSummaries: api.ServiceSummaries;
    SessionPage: SessionPage;
    ShardAssignment: api.WorkerAssignment;
    ShardGroup: sharding.GroupStatus;
    ShardGroupList: api.ShardGroupList;
    ShardOfKey: api.KeyOwner;
    ShardOwnerChanges: api.OwnerChanges;
    ShardOwners: api.OwnerMap;
    ShardPlan: api.PlanView;
    ShardWorkerLease: api.WorkerLease;
    SpringState: api.SpringState;
    SpringStates: api.SpringStates;
    SpringTaken: api.SpringTaken;
    SpringTakeover: api.SpringTakeover;
    StopAnswer: StopAnswer;
    Subscriber: api.Subscriber;
    SubscriberList: api.SubscriberList;
    TcpCheck: registry.TcpCheckSpec;
    TrustBundle: identity.TrustBundle;
    UriTemplate: registry.UriSpec;
    ValueChange: configInternal.ValueChange;
    WatcherList: WatcherList;
    WrittenZnode: WrittenZnode;
    Znode: ZnodeView;
  }
}
