// Generated from the OpenAPI document of the platform by "npm run generate -- client-types". Do not edit.

export interface paths {
  readonly '/v1/config/namespaces': { readonly get: { readonly 200: components['schemas']['NamespaceList'] } };
  readonly '/v1/config/namespaces/{namespace}/applications': {
    readonly get: {
      readonly query: { readonly withRemoved?: boolean };
      readonly 200: components['schemas']['ApplicationList'];
    };
  };
  readonly '/v1/config/scopes': { readonly get: { readonly 200: components['schemas']['ScopeList'] } };
  readonly '/v1/config/namespaces/{namespace}/contents': {
    readonly get: {
      readonly query: { readonly after?: string };
      readonly 200: components['schemas']['NamespaceContents'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/contents': {
    readonly get: {
      readonly 200: {
        readonly application?: string;
        readonly release: number;
        readonly documents: readonly components['schemas']['Document'][];
        readonly schemas: { readonly [key: string]: unknown };
        readonly environmentKeys: readonly string[];
      };
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents': {
    readonly get: {
      readonly query: { readonly release?: number };
      readonly 200: components['schemas']['DocumentList'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents/{name}': {
    readonly get: {
      readonly query: { readonly release?: number; readonly profile?: string };
      readonly 200: components['schemas']['Document'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/reveal': {
    readonly post: {
      readonly body: components['schemas']['RevealValueDto'];
      readonly 200: components['schemas']['RevealedValue'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents/{name}/reveal': {
    readonly post: {
      readonly body: components['schemas']['RevealDocumentDto'];
      readonly 200: components['schemas']['Document'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/documents/{name}/encrypt': {
    readonly post: {
      readonly body: components['schemas']['EncryptDocumentDto'];
      readonly 200: components['schemas']['EncryptedContent'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/reencrypt': {
    readonly post: {
      readonly body: components['schemas']['ReleaseNoteDto'];
      readonly 200: components['schemas']['Reencryption'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/schemas/{name}': {
    readonly get: { readonly 200: { readonly [key: string]: unknown } | boolean };
    readonly put: {
      readonly body: components['schemas']['SchemaDto'];
      readonly 200: components['schemas']['ReleaseResult'];
    };
    readonly delete: { readonly 200: components['schemas']['ReleaseResult'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/keys': {
    readonly get: {
      readonly query: { readonly profiles?: readonly string[] };
      readonly 200: components['schemas']['KeyTable'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/keys/compare': {
    readonly post: {
      readonly body: components['schemas']['CompareKeysDto'];
      readonly 200: components['schemas']['KeyComparison'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/keys/explain': {
    readonly post: {
      readonly body: components['schemas']['ExplainKeyDto'];
      readonly 200: {
        readonly name: string;
        readonly setBy: {
          readonly approvedBy?: string;
          readonly author: string;
          readonly comment: string;
          readonly createdAtMs: number;
          readonly release: number;
          readonly source?: { readonly plan: string; readonly commit?: string; readonly name?: string };
          readonly scope: string;
          readonly document: string;
          readonly value: unknown;
        };
        readonly overrides: readonly {
          readonly approvedBy?: string;
          readonly author: string;
          readonly comment: string;
          readonly createdAtMs: number;
          readonly release: number;
          readonly source?: { readonly plan: string; readonly commit?: string; readonly name?: string };
          readonly scope: string;
          readonly document: string;
          readonly value: unknown;
        }[];
        readonly instance?: {
          readonly instanceId: string;
          readonly incarnation?: string;
          readonly host?: string;
          readonly profiles: readonly string[];
          readonly labels: { readonly [key: string]: string };
          readonly release: number;
          readonly defaultsRelease: number;
          readonly unconfirmed?: boolean;
          readonly restartPending?: boolean;
          readonly waitingKeys?: readonly string[];
          readonly hiddenVariables?: readonly string[];
          readonly failed?: {
            readonly error: string;
            readonly needsRestart?: boolean;
            readonly waitingKeys?: readonly string[];
            readonly keyMissing?: boolean;
            readonly release: number;
            readonly defaultsRelease: number;
          };
          readonly owner?: string;
        };
        readonly caveats: readonly string[];
        readonly resolved?: unknown;
        readonly referrers?: readonly { readonly scope: string; readonly name: string }[];
      };
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/keys/reveal': {
    readonly post: {
      readonly body: components['schemas']['RevealKeyDto'];
      readonly 200: components['schemas']['RevealedKey'];
    };
  };
  readonly '/v1/config/search': {
    readonly get: {
      readonly query: { readonly text: string; readonly namespace?: string };
      readonly 200: components['schemas']['KeyMatches'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/plan': {
    readonly post: {
      readonly body: components['schemas']['PlanDto'];
      readonly 200: components['schemas']['NamespacePlan'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/release-plans': {
    readonly post: {
      readonly body: components['schemas']['PlanReleasesDto'];
      readonly 200: {
        readonly outcomes: readonly {
          readonly plan?: components['schemas']['ReleasePlan'];
          readonly refusal?: {
            readonly kind:
              | 'invalid-input'
              | 'malformed-request'
              | 'unauthenticated'
              | 'forbidden'
              | 'not-found'
              | 'method-not-allowed'
              | 'conflict'
              | 'approval-required'
              | 'held'
              | 'fenced'
              | 'unknown-host'
              | 'too-large'
              | 'unsupported-media-type'
              | 'not-valid-configuration'
              | 'too-many-requests'
              | 'internal-error'
              | 'ensemble-refused'
              | 'ensemble-away'
              | 'outcome-unknown'
              | 'provider-unavailable'
              | 'stopping'
              | 'ca-unavailable'
              | 'key-missing'
              | 'unreachable'
              | 'platform-too-old';
            readonly detail: string;
          };
        }[];
      };
    };
  };
  readonly '/v1/config/namespaces/{namespace}/policy': {
    readonly get: { readonly 200: components['schemas']['NamespacePolicy'] };
    readonly put: {
      readonly body: components['schemas']['PolicyDto'];
      readonly 200: components['schemas']['NamespacePolicy'];
    };
    readonly patch: {
      readonly body: components['schemas']['PolicyChangeDto'];
      readonly 200: components['schemas']['NamespacePolicy'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/approvals': {
    readonly get: { readonly 200: components['schemas']['ApprovalList'] };
  };
  readonly '/v1/config/approvals': { readonly get: { readonly 200: components['schemas']['ApprovalList'] } };
  readonly '/v1/config/namespaces/{namespace}/approvals/{id}': {
    readonly get: { readonly 200: components['schemas']['ApprovalDetails'] };
  };
  readonly '/v1/config/namespaces/{namespace}/approvals/{id}/approve': {
    readonly post: { readonly 200: components['schemas']['Approval'] };
  };
  readonly '/v1/config/namespaces/{namespace}/approvals/{id}/reject': {
    readonly post: {
      readonly body: components['schemas']['RejectDto'];
      readonly 200: components['schemas']['Approval'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases': {
    readonly get: {
      readonly query: { readonly limit?: number; readonly before?: number };
      readonly 200: components['schemas']['ReleaseList'];
    };
    readonly post: {
      readonly body: components['schemas']['PublishDto'];
      readonly 201: components['schemas']['ReleaseResult'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/check': {
    readonly post: {
      readonly body: components['schemas']['CheckReleaseDto'];
      readonly 200: components['schemas']['Release'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/release-plan': {
    readonly post: {
      readonly body: components['schemas']['PlanReleaseDto'];
      readonly 200: components['schemas']['ReleasePlan'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/release-choices': {
    readonly get: { readonly 200: components['schemas']['ReleaseChoices'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/preflight': {
    readonly post: {
      readonly body: components['schemas']['PreflightDto'];
      readonly 200: components['schemas']['PreflightReport'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}': {
    readonly get: { readonly 200: components['schemas']['Release'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}/acknowledgement': {
    readonly get: { readonly 200: components['schemas']['AcknowledgementReport'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/diff': {
    readonly get: {
      readonly query: { readonly from: number; readonly to: number };
      readonly 200: components['schemas']['ReleaseDiff'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}/rollback': {
    readonly post: {
      readonly body: components['schemas']['RollbackDto'];
      readonly 201: components['schemas']['ReleaseResult'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/releases/{release}/emergency-rollback': {
    readonly post: {
      readonly body: components['schemas']['EmergencyRollbackDto'];
      readonly 201: components['schemas']['ReleaseResult'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}': {
    readonly delete: {
      readonly query: {
        readonly author?: string;
        readonly comment?: string;
        readonly expectedRelease?: number;
        readonly force?: boolean;
      };
      readonly 200: components['schemas']['ScopeStatus'];
    };
  };
  readonly '/v1/config/rollouts': { readonly get: { readonly 200: components['schemas']['RolloutList'] } };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/status': {
    readonly get: { readonly 200: components['schemas']['ScopeStatus'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers': {
    readonly get: { readonly 200: components['schemas']['SubscriberList'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{name}/revoke': {
    readonly post: { readonly 200: components['schemas']['SubscriberList'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/rollout/promote': {
    readonly post: {
      readonly body: components['schemas']['PromoteDto'];
      readonly 200: components['schemas']['ScopeStatus'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/rollout/abort': {
    readonly post: {
      readonly body: components['schemas']['AbortDto'];
      readonly 200: components['schemas']['ScopeStatus'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/scheduled-changes': {
    readonly get: { readonly 200: { readonly changes: readonly components['schemas']['ScheduledChange'][] } };
    readonly post: {
      readonly body: components['schemas']['ScheduleDto'];
      readonly 201: components['schemas']['ScheduledChange'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/scheduled-changes/{id}/cancel': {
    readonly post: { readonly 200: components['schemas']['ScheduledChange'] };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/effective': {
    readonly get: {
      readonly query: {
        readonly index?: string;
        readonly wait?: string;
        readonly profiles?: readonly string[];
        readonly instance?: string;
        readonly labels?: readonly string[];
        readonly acknowledge?: boolean;
        readonly secrets?: 'masked';
        readonly incarnation?: string;
        readonly host?: string;
        readonly heartbeats?: boolean;
        readonly earlier?: number;
      };
      readonly 200: components['schemas']['EffectiveConfiguration'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/watch': {
    readonly get: {
      readonly query: {
        readonly index?: string;
        readonly wait?: string;
        readonly profiles?: readonly string[];
        readonly instance?: string;
        readonly labels?: readonly string[];
        readonly acknowledge?: boolean;
        readonly secrets?: 'masked';
        readonly incarnation?: string;
        readonly host?: string;
        readonly heartbeats?: boolean;
      };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'config';
        readonly data: components['schemas']['EffectiveConfiguration'];
      };
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}/events': {
    readonly get: {
      readonly query: {
        readonly profiles?: readonly string[];
        readonly labels?: readonly string[];
        readonly incarnation: string;
        readonly host?: string;
        readonly heartbeats?: boolean;
      };
      readonly 200: undefined;
      readonly event:
        | {
            readonly id: string;
            readonly event: 'config';
            readonly data: components['schemas']['EffectiveConfiguration'];
          }
        | { readonly id: string; readonly event: 'soak'; readonly data: components['schemas']['SoakQuestion'] }
        | {
            readonly id: string;
            readonly event: 'preflight';
            readonly data: components['schemas']['PreflightQuestion'];
          };
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}/acknowledgement': {
    readonly post: { readonly body: components['schemas']['AcknowledgementDto']; readonly 204: undefined };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/declarations': {
    readonly post: {
      readonly body: components['schemas']['DeclarationDto'];
      readonly 200: components['schemas']['StoredDeclaration'];
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/flag-counts': {
    readonly post: { readonly body: components['schemas']['FlagCountsDto']; readonly 204: undefined };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}/heartbeat': {
    readonly post: {
      readonly query: { readonly profiles?: readonly string[]; readonly incarnation?: string };
      readonly 204: undefined;
    };
  };
  readonly '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}': {
    readonly delete: {
      readonly query: {
        readonly profiles?: readonly string[];
        readonly incarnation?: string;
        readonly failed?: boolean;
      };
      readonly 204: undefined;
    };
  };
  readonly '/v1/config/namespaces/{namespace}/spring': {
    readonly get: { readonly 200: components['schemas']['SpringStates'] };
  };
  readonly '/v1/config/namespaces/{namespace}/spring/import': {
    readonly post: {
      readonly body: components['schemas']['SpringImportDto'];
      readonly 200: components['schemas']['SpringTakeover'];
    };
  };
  readonly '/v1/registry/summary': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['ServiceSummaries'];
    };
  };
  readonly '/v1/registry/summary/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: components['schemas']['ServiceSummaries'];
      };
    };
  };
  readonly '/v1/registry/services/{service}/events': {
    readonly get: { readonly 200: components['schemas']['InstanceEvents'] };
  };
  readonly '/v1/registry/services/{service}/checks': {
    readonly get: { readonly 200: components['schemas']['CheckResults'] };
  };
  readonly '/v1/registry/services': { readonly get: { readonly 200: components['schemas']['ServiceList'] } };
  readonly '/v1/registry/counts': {
    readonly post: {
      readonly body: components['schemas']['WatchFilterDto'];
      readonly 200: components['schemas']['ServiceCounts'];
    };
  };
  readonly '/v1/registry/services/{service}/callers': {
    readonly get: { readonly 200: components['schemas']['ServiceCallers'] };
  };
  readonly '/v1/registry/calls': { readonly get: { readonly 200: components['schemas']['CallGraph'] } };
  readonly '/v1/registry/services/{service}/instances/{id}/confirmations': {
    readonly get: { readonly 200: components['schemas']['DrainReport'] };
  };
  readonly '/v1/registry/lanes': { readonly get: { readonly 200: components['schemas']['LaneList'] } };
  readonly '/v1/registry/lanes/{lane}': { readonly delete: { readonly 200: components['schemas']['RemovedLane'] } };
  readonly '/v1/registry/services/{service}/static-instances/{id}': {
    readonly put: {
      readonly body: components['schemas']['StaticInstanceDto'];
      readonly 200: components['schemas']['Instance'];
    };
    readonly delete: { readonly 204: undefined };
  };
  readonly '/v1/registry/services/{service}/instances/{id}/availability': {
    readonly patch: {
      readonly body: components['schemas']['OperatorChangeDto'];
      readonly 200: components['schemas']['Instance'];
    };
  };
  readonly '/v1/registry/services/{service}/instances/{id}/checks/{check}': {
    readonly put: { readonly body: components['schemas']['CheckReportDto']; readonly 204: undefined };
  };
  readonly '/v1/registry/services/{service}/instances': {
    readonly get: {
      readonly query: {
        readonly index?: string;
        readonly wait?: string;
        readonly tags?: readonly string[];
        readonly metadata?: readonly string[];
        readonly healthy?: boolean;
        readonly status?: 'UP' | 'DOWN' | 'DRAINING';
        readonly zone?: string;
        readonly version?: string;
      };
      readonly 200: components['schemas']['InstanceList'];
    };
    readonly post: {
      readonly body: components['schemas']['RegisterDto'];
      readonly 201: components['schemas']['LeasedInstance'];
    };
  };
  readonly '/v1/registry/services/{service}/instances/{id}': {
    readonly get: { readonly 200: components['schemas']['Instance'] };
    readonly delete: { readonly query: { readonly leaseId?: string }; readonly 204: undefined };
    readonly patch: {
      readonly query: { readonly leaseId?: string };
      readonly body: components['schemas']['UpdateInstanceDto'];
      readonly 200: components['schemas']['LeasedInstance'];
    };
  };
  readonly '/v1/registry/services/{service}/watch': {
    readonly get: {
      readonly query: {
        readonly index?: string;
        readonly wait?: string;
        readonly tags?: readonly string[];
        readonly metadata?: readonly string[];
        readonly healthy?: boolean;
      };
      readonly 200: undefined;
      readonly event:
        | { readonly id: string; readonly event: 'full'; readonly data: components['schemas']['InstanceList'] }
        | { readonly id: string; readonly event: 'delta'; readonly data: components['schemas']['InstanceChanges'] };
    };
  };
  readonly '/v1/registry/services/{service}/callers/{id}': {
    readonly put: { readonly body: components['schemas']['CallerReportDto']; readonly 204: undefined };
  };
  readonly '/v1/registry/services/{service}/instances/{id}/heartbeat': {
    readonly put: {
      readonly query: { readonly leaseId?: string };
      readonly 200: components['schemas']['LeasedInstance'];
    };
  };
  readonly '/v1/registry/heartbeats': {
    readonly post: {
      readonly body: components['schemas']['HeartbeatsDto'];
      readonly 200: components['schemas']['HeartbeatsReport'];
    };
  };
  readonly '/v1/registry/services/{service}/instances/{id}/drain': {
    readonly post: {
      readonly query: { readonly leaseId?: string };
      readonly body: components['schemas']['DrainDto'];
      readonly 200: components['schemas']['LeasedInstance'];
    };
  };
  readonly '/v1/registry/services/{service}/traffic': {
    readonly get: { readonly 200: components['schemas']['ServiceTraffic'] };
  };
  readonly '/v1/registry/services/{service}/instances/{id}/traffic': {
    readonly put: {
      readonly body: components['schemas']['TrafficReportDto'];
      readonly 200: components['schemas']['TrafficReceipt'];
    };
  };
  readonly '/v1/process-heartbeat': {
    readonly post: {
      readonly body: components['schemas']['ProcessHeartbeatDto'];
      readonly 200: {
        readonly instances: readonly {
          readonly isRenewed: boolean;
          readonly view?: components['schemas']['LeasedInstance'];
        }[];
        readonly subscribers: readonly {
          readonly isRenewed: boolean;
          readonly view?: components['schemas']['LeasedInstance'];
        }[];
      };
    };
  };
  readonly '/v1/link': {
    readonly post: {
      readonly body: components['schemas']['LinkMessageDto'];
      readonly 200: components['schemas']['LinkAnswer'];
    };
  };
  readonly '/v1/names/{name}/users/watch': {
    readonly get: {
      readonly query: {
        readonly kind: 'service' | 'job' | 'election' | 'failover' | 'shards';
        readonly service: string;
        readonly namespace?: string;
        readonly isShared?: boolean;
      };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: {
          readonly users: readonly {
            readonly service: string;
            readonly namespace?: string;
            readonly isShared: boolean;
          }[];
        };
      };
    };
  };
  readonly '/v1/locks': { readonly get: { readonly 200: components['schemas']['NameList'] } };
  readonly '/v1/locks/{name}': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['HoldersState'];
    };
  };
  readonly '/v1/locks/{name}/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: components['schemas']['HoldersState'];
      };
    };
  };
  readonly '/v1/locks/{name}/leases': {
    readonly post: {
      readonly body: components['schemas']['AcquireDto'];
      readonly 201: components['schemas']['HeldLease'];
    };
  };
  readonly '/v1/locks/{name}/leases/{leaseId}/heartbeat': {
    readonly put: { readonly 200: components['schemas']['HeldLease'] };
  };
  readonly '/v1/locks/{name}/leases/{leaseId}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/semaphores': { readonly get: { readonly 200: components['schemas']['NameList'] } };
  readonly '/v1/semaphores/{name}': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['HoldersState'];
    };
  };
  readonly '/v1/semaphores/{name}/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: components['schemas']['HoldersState'];
      };
    };
  };
  readonly '/v1/semaphores/{name}/leases': {
    readonly post: {
      readonly body: components['schemas']['AcquirePermitDto'];
      readonly 201: components['schemas']['HeldLease'];
    };
  };
  readonly '/v1/semaphores/{name}/leases/{leaseId}/heartbeat': {
    readonly put: { readonly 200: components['schemas']['HeldLease'] };
  };
  readonly '/v1/semaphores/{name}/leases/{leaseId}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/elections': { readonly get: { readonly 200: components['schemas']['NameList'] } };
  readonly '/v1/elections/{name}': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['HoldersState'];
    };
  };
  readonly '/v1/elections/{name}/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: components['schemas']['HoldersState'];
      };
    };
  };
  readonly '/v1/elections/{name}/leases': {
    readonly post: {
      readonly body: components['schemas']['AcquireDto'];
      readonly 201: components['schemas']['HeldLease'];
    };
  };
  readonly '/v1/elections/{name}/leases/{leaseId}/heartbeat': {
    readonly put: { readonly 200: components['schemas']['HeldLease'] };
  };
  readonly '/v1/elections/{name}/leases/{leaseId}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/semaphores/{name}/permits': {
    readonly put: { readonly body: components['schemas']['PermitsDto']; readonly 204: undefined };
  };
  readonly '/v1/jobs': { readonly get: { readonly 200: components['schemas']['JobList'] } };
  readonly '/v1/jobs/{name}/claims': {
    readonly post: {
      readonly body: components['schemas']['JobClaimDto'];
      readonly 200: {
        readonly outcome: 'duplicate' | 'off' | 'paused' | 'unreported' | 'wait' | 'run';
        readonly run?: {
          readonly dueAtMs: number;
          readonly state: 'running' | 'interrupted' | 'finished' | 'failed' | 'abandoned';
          readonly attempt: number;
          readonly process: string;
          readonly host?: string;
          readonly beganAtMs: number;
          readonly endedAtMs?: number;
          readonly error?: string;
          readonly stack?: string;
          readonly hasArguments?: boolean;
          readonly requestedBy?: string;
          readonly stoppedBy?: string;
          readonly missedSinceMs?: number;
          readonly claimId?: string;
        };
        readonly lease?: components['schemas']['HeldLease'];
      };
    };
  };
  readonly '/v1/jobs/{name}/leases/{leaseId}/outcome': {
    readonly put: { readonly body: components['schemas']['StoredRunDto']; readonly 204: undefined };
  };
  readonly '/v1/jobs/{name}/orders/watch': {
    readonly get: {
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: {
          readonly needsSchedule: boolean;
          readonly waitingSinceMs?: number;
          readonly stop?: { readonly dueAtMs: number; readonly author: string; readonly isForced: boolean };
        };
      };
    };
  };
  readonly '/v1/jobs/{name}/runs': {
    readonly put: { readonly body: components['schemas']['StoredRunDto']; readonly 204: undefined };
  };
  readonly '/v1/jobs/{name}': {
    readonly get: {
      readonly 200: {
        readonly lastRunMs: number;
        readonly serverTimeMs: number;
        readonly runs?: readonly {
          readonly dueAtMs: number;
          readonly state: 'running' | 'interrupted' | 'finished' | 'failed' | 'abandoned';
          readonly attempt: number;
          readonly process: string;
          readonly host?: string;
          readonly beganAtMs: number;
          readonly endedAtMs?: number;
          readonly error?: string;
          readonly stack?: string;
          readonly hasArguments?: boolean;
          readonly requestedBy?: string;
          readonly stoppedBy?: string;
          readonly missedSinceMs?: number;
          readonly claimId?: string;
        }[];
        readonly isHostEvacuated?: boolean;
      };
    };
  };
  readonly '/v1/jobs/{name}/leases': {
    readonly post: {
      readonly body: components['schemas']['AcquireDto'];
      readonly 201: components['schemas']['HeldLease'];
    };
  };
  readonly '/v1/jobs/{name}/leases/{leaseId}/heartbeat': {
    readonly put: { readonly 200: components['schemas']['HeldLease'] };
  };
  readonly '/v1/jobs/{name}/leases/{leaseId}/run': {
    readonly put: { readonly body: components['schemas']['JobRunDto']; readonly 204: undefined };
  };
  readonly '/v1/jobs/{name}/leases/{leaseId}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/jobs/{name}/status': { readonly get: { readonly 200: components['schemas']['JobStatus'] } };
  readonly '/v1/jobs/{name}/run': { readonly post: { readonly 200: components['schemas']['JobStatus'] } };
  readonly '/v1/jobs/{name}/pause': {
    readonly post: {
      readonly body: components['schemas']['PauseJobDto'];
      readonly 200: components['schemas']['JobStatus'];
    };
  };
  readonly '/v1/jobs/{name}/resume': { readonly post: { readonly 200: components['schemas']['JobStatus'] } };
  readonly '/v1/jobs/{name}/stop': {
    readonly post: {
      readonly body: components['schemas']['StopJobDto'];
      readonly 200: components['schemas']['JobStatus'];
    };
  };
  readonly '/v1/jobs/{name}/forget': { readonly post: { readonly 200: components['schemas']['JobStatus'] } };
  readonly '/v1/failover': { readonly get: { readonly 200: components['schemas']['FailoverGroupList'] } };
  readonly '/v1/failover/{group}/switchover': {
    readonly post: {
      readonly body: components['schemas']['SwitchoverDto'];
      readonly 200: components['schemas']['FailoverTransition'];
    };
  };
  readonly '/v1/failover/{group}/failover': {
    readonly post: {
      readonly body: components['schemas']['SwitchoverDto'];
      readonly 200: components['schemas']['FailoverTransition'];
    };
  };
  readonly '/v1/failover/{group}/pause': { readonly post: { readonly 204: undefined } };
  readonly '/v1/failover/{group}/resume': { readonly post: { readonly 204: undefined } };
  readonly '/v1/failover/{group}/confirm-fenced': { readonly post: { readonly 204: undefined } };
  readonly '/v1/failover/{group}/reseed': {
    readonly post: {
      readonly body: components['schemas']['ReseedDto'];
      readonly 200: components['schemas']['FailoverReseed'];
    };
  };
  readonly '/v1/failover/{group}/restart-standby': {
    readonly post: { readonly body: components['schemas']['RestartStandbyDto']; readonly 204: undefined };
  };
  readonly '/v1/failover/{group}/start-maintenance': { readonly post: { readonly 204: undefined } };
  readonly '/v1/failover/{group}/end-maintenance': {
    readonly post: {
      readonly body: components['schemas']['EndMaintenanceDto'];
      readonly 200: components['schemas']['FailoverHandBackPlan'];
    };
  };
  readonly '/v1/failover/{group}': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['FailoverGroup'];
    };
  };
  readonly '/v1/failover/{group}/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: components['schemas']['FailoverGroup'];
      };
    };
  };
  readonly '/v1/failover/{group}/znodes': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: {
        readonly revision: string;
        readonly znodes: readonly {
          readonly path: string;
          readonly data: string;
          readonly version: number;
          readonly czxid: number;
          readonly ctimeMs: number;
          readonly mtimeMs: number;
        }[];
      };
    };
  };
  readonly '/v1/failover/{group}/candidates': {
    readonly post: {
      readonly body: components['schemas']['CandidateDto'];
      readonly 201: components['schemas']['HeldLease'];
    };
  };
  readonly '/v1/failover/{group}/leases/{leaseId}/candidate': {
    readonly put: { readonly body: components['schemas']['CandidateReportDto']; readonly 204: undefined };
  };
  readonly '/v1/failover/{group}/terms': {
    readonly post: {
      readonly body: components['schemas']['TermDto'];
      readonly 201: components['schemas']['HeldLease'];
    };
  };
  readonly '/v1/failover/{group}/leases/{leaseId}/record': {
    readonly put: { readonly body: components['schemas']['GroupRecordDto']; readonly 204: undefined };
  };
  readonly '/v1/failover/{group}/leases/{leaseId}/heartbeat': {
    readonly put: { readonly 200: components['schemas']['HeldLease'] };
  };
  readonly '/v1/failover/{group}/leases/{leaseId}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/sharding': { readonly get: { readonly 200: components['schemas']['ShardGroupList'] } };
  readonly '/v1/sharding/{group}': {
    readonly get: { readonly 200: components['schemas']['ShardGroup'] };
    readonly put: {
      readonly body: components['schemas']['CreateGroupDto'];
      readonly 200: components['schemas']['CreatedShardGroup'];
    };
    readonly delete: { readonly 204: undefined };
  };
  readonly '/v1/sharding/{group}/plan': {
    readonly post: {
      readonly body: components['schemas']['ChangeGroupDto'];
      readonly 200: components['schemas']['ShardPlan'];
    };
  };
  readonly '/v1/sharding/{group}/apply': {
    readonly post: {
      readonly body: components['schemas']['ApplyDto'];
      readonly 200: components['schemas']['ShardPlan'];
    };
  };
  readonly '/v1/sharding/{group}/move': {
    readonly post: { readonly body: components['schemas']['MoveDto']; readonly 204: undefined };
  };
  readonly '/v1/sharding/{group}/owner': {
    readonly get: { readonly query: { readonly key: string }; readonly 200: components['schemas']['ShardOfKey'] };
  };
  readonly '/v1/sharding/{group}/owners': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['ShardOwners'];
    };
  };
  readonly '/v1/sharding/{group}/owners/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event:
        | { readonly id: string; readonly event: 'full'; readonly data: components['schemas']['ShardOwners'] }
        | { readonly id: string; readonly event: 'delta'; readonly data: components['schemas']['ShardOwnerChanges'] };
    };
  };
  readonly '/v1/sharding/{group}/workers': {
    readonly post: {
      readonly body: components['schemas']['JoinDto'];
      readonly 201: components['schemas']['ShardWorkerLease'];
    };
  };
  readonly '/v1/sharding/{group}/workers/{leaseId}/report': {
    readonly put: {
      readonly body: components['schemas']['ReportDto'];
      readonly 200: components['schemas']['ShardWorkerLease'];
    };
  };
  readonly '/v1/sharding/{group}/workers/{leaseId}/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'full';
        readonly data: components['schemas']['ShardAssignment'];
      };
    };
  };
  readonly '/v1/sharding/{group}/workers/{leaseId}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/registry/services/{service}/instances/{id}/may-stop': {
    readonly post: { readonly query: { readonly wait?: string }; readonly 200: components['schemas']['StopAnswer'] };
  };
  readonly '/v1/sharding/{group}/workers/{id}/may-stop': {
    readonly post: { readonly query: { readonly wait?: string }; readonly 200: components['schemas']['StopAnswer'] };
  };
  readonly '/v1/evacuations': { readonly get: { readonly 200: components['schemas']['EvacuationList'] } };
  readonly '/v1/evacuations/{host}': {
    readonly get: { readonly 200: components['schemas']['Evacuation'] };
    readonly put: {
      readonly body: components['schemas']['EvacuateDto'];
      readonly 200: components['schemas']['Evacuation'];
    };
    readonly delete: { readonly 204: undefined };
  };
  readonly '/v1/stops/{id}': {
    readonly post: {
      readonly body: components['schemas']['MayStopDto'];
      readonly 200: components['schemas']['StopAnswer'];
    };
  };
  readonly '/v1/identity': { readonly get: { readonly 200: components['schemas']['IdentityStatus'] } };
  readonly '/v1/identity/bundle': { readonly get: { readonly 200: components['schemas']['TrustBundle'] } };
  readonly '/v1/identity/services/{service}/certificates': {
    readonly post: {
      readonly body: components['schemas']['SigningRequestDto'];
      readonly 201: components['schemas']['IssuedCertificate'];
    };
  };
  readonly '/v1/identity/rotate': {
    readonly post: {
      readonly body: components['schemas']['RotateDto'];
      readonly 200: components['schemas']['IdentityStatus'];
    };
  };
  readonly '/health/live': { readonly get: { readonly 200: components['schemas']['Liveness'] } };
  readonly '/health/ready': { readonly get: { readonly 200: components['schemas']['Readiness'] } };
  readonly '/v1/me': { readonly get: { readonly 200: components['schemas']['Me'] } };
  readonly '/v1/tokens': { readonly get: { readonly 200: components['schemas']['TokenList'] } };
  readonly '/v1/tokens/{name}': {
    readonly post: {
      readonly body: components['schemas']['IssueTokenDto'];
      readonly 201: components['schemas']['IssuedToken'];
    };
    readonly delete: { readonly 204: undefined };
  };
  readonly '/v1/tokens/{name}/grants': {
    readonly put: { readonly body: components['schemas']['TokenGrantsDto']; readonly 204: undefined };
  };
  readonly '/v1/tokens/{name}/rotate': {
    readonly post: {
      readonly body: components['schemas']['RotateTokenDto'];
      readonly 200: components['schemas']['IssuedToken'];
    };
  };
  readonly '/v1/events': {
    readonly get: {
      readonly query: {
        readonly cursor?: number;
        readonly sinceMs?: number;
        readonly service?: string;
        readonly host?: string;
        readonly kinds?: readonly string[];
        readonly expand?: boolean;
        readonly order?: 'oldest' | 'newest';
        readonly limit?: number;
      };
      readonly 200: components['schemas']['EventPage'];
    };
  };
  readonly '/v1/events/watch': {
    readonly get: {
      readonly query: {
        readonly cursor?: number;
        readonly sinceMs?: number;
        readonly service?: string;
        readonly host?: string;
        readonly kinds?: readonly string[];
        readonly expand?: boolean;
      };
      readonly 200: undefined;
      readonly event: {
        readonly id: string;
        readonly event: 'page';
        readonly data: components['schemas']['EventPage'];
      };
    };
  };
  readonly '/metrics': { readonly get: { readonly 200: undefined } };
  readonly '/metrics/member': { readonly get: { readonly 200: undefined } };
  readonly '/v1/prometheus/targets': {
    readonly get: {
      readonly query: {
        readonly services?: readonly string[];
        readonly portName?: string;
        readonly tags?: readonly string[];
        readonly metadata?: readonly string[];
      };
      readonly 200: readonly components['schemas']['PrometheusTargetGroup'][];
    };
  };
  readonly '/v1/mesh/namespaces/{namespace}': { readonly get: { readonly 200: components['schemas']['MeshStatus'] } };
  readonly '/v1/ensemble': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: components['schemas']['Ensemble'];
    };
  };
  readonly '/v1/ensemble/watch': {
    readonly get: {
      readonly query: { readonly index?: string; readonly wait?: string };
      readonly 200: undefined;
      readonly event: { readonly id: string; readonly event: 'full'; readonly data: components['schemas']['Ensemble'] };
    };
  };
  readonly '/v1/ensemble/series': { readonly get: { readonly 200: components['schemas']['EnsembleSeries'] } };
  readonly '/v1/changes': {
    readonly get: { readonly query: { readonly limit?: number }; readonly 200: components['schemas']['ChangeList'] };
  };
  readonly '/v1/overview/problems': { readonly get: { readonly 200: components['schemas']['ProblemList'] } };
  readonly '/v1/overview/applications': {
    readonly get: { readonly 200: components['schemas']['ApplicationSummaries'] };
  };
  readonly '/v1/overview/search': {
    readonly get: { readonly query: { readonly text?: string }; readonly 200: components['schemas']['SearchMatches'] };
  };
  readonly '/v1/overview/departures': { readonly get: { readonly 200: components['schemas']['DepartureList'] } };
  readonly '/v1/overview/conditions': { readonly get: { readonly 200: components['schemas']['ConditionList'] } };
  readonly '/v1/overview/hosts': { readonly get: { readonly 200: components['schemas']['HostList'] } };
  readonly '/v1/znodes': {
    readonly get: { readonly query: { readonly path: string }; readonly 200: components['schemas']['Znode'] };
    readonly post: {
      readonly body: components['schemas']['CreateZnodeDto'];
      readonly 201: components['schemas']['WrittenZnode'];
    };
    readonly delete: {
      readonly query: {
        readonly path: string;
        readonly version?: number;
        readonly descendants?: number;
        readonly changedZxid?: string;
      };
      readonly 204: undefined;
    };
  };
  readonly '/v1/znodes/watch': {
    readonly get: {
      readonly query: { readonly path: string };
      readonly 200: undefined;
      readonly event: { readonly id: string; readonly event: 'full'; readonly data: components['schemas']['Znode'] };
    };
  };
  readonly '/v1/znodes/children': {
    readonly get: {
      readonly query: {
        readonly path: string;
        readonly offset?: number;
        readonly limit?: number;
        readonly contains?: string;
      };
      readonly 200: components['schemas']['ChildPage'];
    };
  };
  readonly '/v1/znodes/count': {
    readonly get: { readonly query: { readonly path: string }; readonly 200: components['schemas']['DescendantCount'] };
  };
  readonly '/v1/znodes/data': {
    readonly put: {
      readonly body: components['schemas']['SetZnodeDto'];
      readonly 200: components['schemas']['WrittenZnode'];
    };
  };
  readonly '/v1/sessions': {
    readonly get: {
      readonly query: { readonly after?: string; readonly limit?: number };
      readonly 200: components['schemas']['SessionPage'];
    };
  };
  readonly '/v1/sessions/{id}': { readonly delete: { readonly 204: undefined } };
  readonly '/v1/znodes/watchers': {
    readonly get: { readonly query: { readonly path: string }; readonly 200: components['schemas']['WatcherList'] };
  };
}
export interface components {
  schemas: {
    readonly RevealValueDto: { readonly path: string; readonly profiles?: readonly string[] };
    readonly RevealDocumentDto: { readonly profile?: string; readonly release?: number };
    readonly EncryptDocumentDto: {
      readonly profile?: string;
      readonly format: 'yaml' | 'json' | 'properties' | 'text';
      readonly content: string;
    };
    readonly FenceDto: { readonly path: string; readonly token: number };
    readonly ReleaseNoteDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
    };
    readonly SchemaDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly schema: { readonly [key: string]: unknown };
    };
    readonly PortableKeyDto: {
      readonly name: string;
      readonly path?: readonly string[];
      readonly text: string;
      readonly isString?: boolean;
      readonly isNumber?: boolean;
      readonly profile?: string;
      readonly isInherited?: boolean;
      readonly isSecret?: boolean;
      readonly isEnvironmentKey?: boolean;
      readonly isShared?: boolean;
    };
    readonly CompareKeysDto: {
      readonly source: readonly components['schemas']['PortableKeyDto'][];
      readonly profiles?: readonly string[];
    };
    readonly ExplainKeyDto: { readonly key: string; readonly profiles?: readonly string[]; readonly instance?: string };
    readonly RevealKeyDto: { readonly key: string; readonly profiles?: readonly string[] };
    readonly ChangeDto: {
      readonly profile?: string;
      readonly name: string;
      readonly format?: 'json' | 'yaml' | 'properties' | 'text' | 'env' | 'toml';
      readonly content?: string;
      readonly encrypted?: boolean;
      readonly delete?: boolean;
    };
    readonly DesiredScopeDto: {
      readonly application?: string;
      readonly documents: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
    };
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
    readonly PlanDto: {
      readonly scopes: readonly components['schemas']['DesiredScopeDto'][];
      readonly prune?: boolean;
      readonly partial?: boolean;
      readonly source?: string;
      readonly reapply?: boolean;
      readonly renamedFrom?: string;
      readonly take?: readonly string[];
      readonly keep?: readonly string[];
      readonly force?: boolean;
      readonly resumes?: string;
      readonly rollout?: components['schemas']['RolloutDto'];
      readonly strategy?: string;
    };
    readonly ScopedReleaseDto: {
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
      readonly force?: boolean;
      readonly application?: string;
    };
    readonly PlanReleasesDto: { readonly releases: readonly components['schemas']['ScopedReleaseDto'][] };
    readonly PolicyDto: {
      readonly strategies?: { readonly [key: string]: unknown };
      readonly requiredStrategy?: string;
      readonly requireApproval: boolean;
      readonly emergencyRequiresAdmin?: boolean;
      readonly environmentKeys?: readonly string[];
      readonly watchMs?: number;
    };
    readonly PolicyChangeDto: { readonly rules: { readonly [key: string]: unknown } };
    readonly RejectDto: { readonly reason: string };
    readonly FlagRuleDto: {
      readonly attribute: string;
      readonly operator: 'is' | 'starts_with' | 'ends_with';
      readonly value: string;
    };
    readonly FlagStepDto: {
      readonly isNew?: boolean;
      readonly isOn?: boolean;
      readonly share?: number;
      readonly add?: readonly components['schemas']['FlagRuleDto'][];
      readonly remove?: readonly components['schemas']['FlagRuleDto'][];
    };
    readonly KeyEditDto: {
      readonly name: string;
      readonly path?: readonly string[];
      readonly profile?: string;
      readonly document?: string;
      readonly text?: string;
      readonly type?: 'json' | 'string';
      readonly isNumber?: boolean;
      readonly unset?: boolean;
      readonly flag?: components['schemas']['FlagStepDto'];
    };
    readonly SourceDto: { readonly plan: string; readonly commit?: string; readonly name?: string };
    readonly WaitDto: { readonly share?: number; readonly timeoutMs?: number; readonly confirmed?: boolean };
    readonly PublishDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly edits?: readonly components['schemas']['KeyEditDto'][];
      readonly revert?: number;
      readonly file?: string;
      readonly reapply?: boolean;
      readonly renamedFrom?: string;
      readonly take?: readonly string[];
      readonly keep?: readonly string[];
      readonly force?: boolean;
      readonly promotedFrom?: string;
      readonly schemas?: { readonly [key: string]: unknown };
      readonly strategy?: string;
      readonly allowRefusals?: boolean;
      readonly allowSlower?: boolean;
      readonly watchMs?: number;
      readonly rollout?: components['schemas']['RolloutDto'];
      readonly forMs?: number;
      readonly source?: components['schemas']['SourceDto'];
      readonly emergency?: string;
      readonly wait?: components['schemas']['WaitDto'];
    };
    readonly CheckReleaseDto: {
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
      readonly force?: boolean;
    };
    readonly PlannedRollbackDto: {
      readonly release?: number;
      readonly withSchemas?: boolean;
      readonly withSecrets?: boolean;
    };
    readonly PlanReleaseDto: {
      readonly changes?: readonly components['schemas']['ChangeDto'][];
      readonly edits?: readonly components['schemas']['KeyEditDto'][];
      readonly revert?: number;
      readonly file?: string;
      readonly reapply?: boolean;
      readonly renamedFrom?: string;
      readonly take?: readonly string[];
      readonly keep?: readonly string[];
      readonly force?: boolean;
      readonly schemas?: { readonly [key: string]: unknown };
      readonly rollback?: components['schemas']['PlannedRollbackDto'];
      readonly strategy?: string;
      readonly rollout?: components['schemas']['RolloutDto'];
      readonly emergency?: string;
    };
    readonly PreflightDto: {
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly schemas?: { readonly [key: string]: unknown };
      readonly force?: boolean;
      readonly timeoutMs?: number;
      readonly defaults?: readonly components['schemas']['ChangeDto'][];
      readonly source?: components['schemas']['SourceDto'];
      readonly reapply?: boolean;
      readonly renamedFrom?: string;
      readonly take?: readonly string[];
      readonly keep?: readonly string[];
    };
    readonly RollbackDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly force?: boolean;
      readonly withSecrets?: boolean;
      readonly rollout?: components['schemas']['RolloutDto'];
      readonly withSchemas?: boolean;
      readonly strategy?: string;
      readonly allowRefusals?: boolean;
      readonly allowSlower?: boolean;
      readonly watchMs?: number;
      readonly wait?: components['schemas']['WaitDto'];
    };
    readonly EmergencyRollbackDto: {
      readonly force?: boolean;
      readonly withSecrets?: boolean;
      readonly reason: string;
      readonly author?: string;
      readonly wait?: components['schemas']['WaitDto'];
    };
    readonly PromoteDto: { readonly release?: number; readonly stage?: number };
    readonly AbortDto: { readonly reason: string };
    readonly ScheduleDto: {
      readonly author?: string;
      readonly comment?: string;
      readonly expectedRelease?: number;
      readonly fence?: components['schemas']['FenceDto'];
      readonly changes: readonly components['schemas']['ChangeDto'][];
      readonly edits?: readonly components['schemas']['KeyEditDto'][];
      readonly revert?: number;
      readonly file?: string;
      readonly reapply?: boolean;
      readonly renamedFrom?: string;
      readonly take?: readonly string[];
      readonly keep?: readonly string[];
      readonly force?: boolean;
      readonly promotedFrom?: string;
      readonly schemas?: { readonly [key: string]: unknown };
      readonly strategy?: string;
      readonly allowRefusals?: boolean;
      readonly allowSlower?: boolean;
      readonly watchMs?: number;
      readonly rollout?: components['schemas']['RolloutDto'];
      readonly forMs?: number;
      readonly atMs: number;
    };
    readonly PreflightAnswerDto: { readonly id: string; readonly error?: string };
    readonly RequestCountsDto: { readonly total: number; readonly failed: number; readonly refused?: number };
    readonly RouteCountsDto: { readonly route: string; readonly counts: readonly number[] };
    readonly CountAnswerDto: {
      readonly total: number;
      readonly failed: number;
      readonly refused?: number;
      readonly key: string;
      readonly round: number;
      readonly ageMs?: number;
      readonly before?: components['schemas']['RequestCountsDto'];
      readonly failedInRow?: number;
      readonly routes?: readonly components['schemas']['RouteCountsDto'][];
      readonly past?: readonly components['schemas']['RouteCountsDto'][];
    };
    readonly AbilitiesDto: {
      readonly countsRequests: boolean;
      readonly countProblem?: string;
      readonly validates: boolean;
      readonly declaration?: string;
    };
    readonly AcknowledgementDto: {
      readonly error?: string;
      readonly needsRestart?: boolean;
      readonly waitingKeys?: readonly string[];
      readonly keyMissing?: boolean;
      readonly unconfirmed?: boolean;
      readonly restartPending?: boolean;
      readonly restarting?: boolean;
      readonly soaked?: readonly string[];
      readonly preflight?: components['schemas']['PreflightAnswerDto'];
      readonly counts?: readonly components['schemas']['CountAnswerDto'][];
      readonly abilities?: components['schemas']['AbilitiesDto'];
      readonly putOff?: 'drained' | 'last-serving';
      readonly hiddenVariables?: readonly string[];
      readonly revision: string;
      readonly profiles?: readonly string[];
      readonly incarnation?: string;
      readonly running?: string;
      readonly harmful?: boolean;
    };
    readonly DeclarationDto: { readonly declaration: { readonly [key: string]: unknown } };
    readonly FlagCountDto: {
      readonly name: string;
      readonly revision: string;
      readonly variants: { readonly [key: string]: unknown };
    };
    readonly FlagCountsDto: { readonly flags: readonly components['schemas']['FlagCountDto'][] };
    readonly SpringImportDto: {
      readonly applications?: readonly string[];
      readonly defaults?: boolean;
      readonly document?: string;
      readonly author?: string;
      readonly comment?: string;
    };
    readonly WatchFilterDto: {
      readonly tags?: readonly string[];
      readonly metadata?: { readonly [key: string]: string };
      readonly healthy?: boolean;
    };
    readonly InstanceDrainDto: {
      readonly minMs?: number;
      readonly activity?: 'unknown' | 'busy' | 'quiet' | 'idle';
      readonly detail?: string;
      readonly hasOnlyConnections?: boolean;
    };
    readonly CheckDto: {
      readonly path?: string;
      readonly method?: 'GET' | 'HEAD' | 'OPTIONS' | 'POST';
      readonly headers?: { readonly [key: string]: string };
      readonly followsRedirects?: boolean;
      readonly statuses?: readonly number[];
      readonly warningStatuses?: readonly number[];
      readonly serviceName?: string;
      readonly port?: number;
      readonly portName?: string;
      readonly tls?: boolean;
      readonly tlsServerName?: string;
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly warnAfter?: number;
      readonly kind: 'http' | 'tcp' | 'grpc';
    };
    readonly NamedCheckDto: {
      readonly path?: string;
      readonly method?: 'GET' | 'HEAD' | 'OPTIONS' | 'POST';
      readonly headers?: { readonly [key: string]: string };
      readonly followsRedirects?: boolean;
      readonly statuses?: readonly number[];
      readonly warningStatuses?: readonly number[];
      readonly serviceName?: string;
      readonly port?: number;
      readonly portName?: string;
      readonly tls?: boolean;
      readonly tlsServerName?: string;
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly warnAfter?: number;
      readonly name: string;
      readonly kind: 'http' | 'tcp' | 'grpc' | 'ttl';
      readonly ttlMs?: number;
    };
    readonly StaticInstanceDto: {
      readonly port?: number;
      readonly sslPort?: number;
      readonly ports?: { readonly [key: string]: number };
      readonly metadata?: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight?: number;
      readonly version?: string;
      readonly incarnation?: string;
      readonly host?: string;
      readonly hostAddresses?: readonly string[];
      readonly status?: 'UP' | 'DOWN' | 'DRAINING';
      readonly drain?: components['schemas']['InstanceDrainDto'];
      readonly check?: components['schemas']['CheckDto'];
      readonly checks?: readonly components['schemas']['NamedCheckDto'][];
      readonly address: string;
    };
    readonly OperatorChangeDto: { readonly status?: 'UP' | 'DOWN' | 'DRAINING'; readonly weight?: number };
    readonly CheckReportDto: {
      readonly health: 'passing' | 'warning' | 'failing';
      readonly reason?: string;
      readonly leaseId?: string;
    };
    readonly SetAsideDto: {
      readonly id: string;
      readonly reason: string;
      readonly sinceMs: number;
      readonly untilMs: number;
    };
    readonly CallerReportDto: {
      readonly sequence: number;
      readonly revision?: string;
      readonly released?: readonly string[];
      readonly confirms?: boolean;
      readonly setAside?: readonly components['schemas']['SetAsideDto'][];
      readonly failingUntilMs?: number;
    };
    readonly RegisterDto: {
      readonly port?: number;
      readonly sslPort?: number;
      readonly ports?: { readonly [key: string]: number };
      readonly metadata?: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight?: number;
      readonly version?: string;
      readonly incarnation?: string;
      readonly host?: string;
      readonly hostAddresses?: readonly string[];
      readonly status?: 'UP' | 'DOWN' | 'DRAINING';
      readonly drain?: components['schemas']['InstanceDrainDto'];
      readonly check?: components['schemas']['CheckDto'];
      readonly checks?: readonly components['schemas']['NamedCheckDto'][];
      readonly id?: string;
      readonly address: string;
      readonly ttlMs?: number;
    };
    readonly HeartbeatDto: { readonly service: string; readonly id: string; readonly leaseId?: string };
    readonly HeartbeatsDto: { readonly heartbeats: readonly components['schemas']['HeartbeatDto'][] };
    readonly UpdateInstanceDto: {
      readonly port?: number;
      readonly sslPort?: number;
      readonly ports?: { readonly [key: string]: number };
      readonly metadata?: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight?: number;
      readonly version?: string;
      readonly incarnation?: string;
      readonly host?: string;
      readonly hostAddresses?: readonly string[];
      readonly status?: 'UP' | 'DOWN' | 'DRAINING';
      readonly drain?: components['schemas']['InstanceDrainDto'];
      readonly check?: components['schemas']['CheckDto'];
      readonly checks?: readonly components['schemas']['NamedCheckDto'][];
      readonly address?: string;
    };
    readonly DrainDto: { readonly graceMs: number };
    readonly RouteTrafficDto: { readonly name: string; readonly counts: readonly number[] };
    readonly TrafficReportDto: {
      readonly periodMs: number;
      readonly routes: readonly components['schemas']['RouteTrafficDto'][];
    };
    readonly SubscriberHeartbeatDto: {
      readonly namespace: string;
      readonly application: string;
      readonly instance: string;
      readonly profiles?: readonly string[];
      readonly incarnation?: string;
    };
    readonly ProcessHeartbeatDto: {
      readonly instances?: readonly components['schemas']['HeartbeatDto'][];
      readonly subscribers?: readonly components['schemas']['SubscriberHeartbeatDto'][];
    };
    readonly FollowDto: {
      readonly key: string;
      readonly kind:
        'config' | 'subscription' | 'service' | 'election' | 'failover' | 'candidates' | 'shards' | 'name' | 'job';
      readonly request: { readonly [key: string]: unknown };
      readonly caller?: string;
      readonly revision?: string;
      readonly report?: { readonly [key: string]: unknown };
      readonly isReported?: boolean;
    };
    readonly LinkMessageDto: {
      readonly process: string;
      readonly sequence: number;
      readonly waitMs?: number;
      readonly isUrgent?: boolean;
      readonly instances?: readonly components['schemas']['HeartbeatDto'][];
      readonly follows?: readonly components['schemas']['FollowDto'][];
    };
    readonly AcquireDto: { readonly ttlMs: number; readonly waitMs?: number; readonly id?: string };
    readonly AcquirePermitDto: {
      readonly ttlMs: number;
      readonly waitMs?: number;
      readonly id?: string;
      readonly permits: number;
    };
    readonly PermitsDto: { readonly permits: number };
    readonly JobCallDto: {
      readonly firedAtMs: number;
      readonly hasSchedule?: boolean;
      readonly intervalMs?: number;
      readonly sinceLastCallMs?: number;
      readonly isScheduled?: boolean;
      readonly hasArguments?: boolean;
    };
    readonly JobScheduleDto: {
      readonly kind: 'cron' | 'interval' | 'caller' | 'none';
      readonly cron?: string;
      readonly timeZone?: string;
      readonly intervalMs?: number;
      readonly catchesUp: boolean;
      readonly isRunnable: boolean;
    };
    readonly CronTimesDto: { readonly nextMs: number; readonly lastMs?: number; readonly previousMs?: number };
    readonly JobClaimDto: {
      readonly id: string;
      readonly process: string;
      readonly host: string;
      readonly ttlMs: number;
      readonly nowMs: number;
      readonly uptimeMs: number;
      readonly attemptsMax: number;
      readonly ageMsMax: number;
      readonly call?: components['schemas']['JobCallDto'];
      readonly schedule?: components['schemas']['JobScheduleDto'];
      readonly cronTimes?: components['schemas']['CronTimesDto'];
      readonly yieldMs?: number;
      readonly hasAwaitedReport?: boolean;
    };
    readonly StoredRunDto: {
      readonly dueAtMs: number;
      readonly state: 'running' | 'interrupted' | 'finished' | 'failed' | 'abandoned';
      readonly attempt: number;
      readonly process: string;
      readonly host?: string;
      readonly beganAtMs: number;
      readonly endedAtMs?: number;
      readonly error?: string;
      readonly stack?: string;
      readonly hasArguments?: boolean;
    };
    readonly JobRunDto: { readonly dueAtMs: number };
    readonly PauseJobDto: { readonly forMs?: number };
    readonly StopJobDto: { readonly force?: boolean };
    readonly SwitchoverDto: {
      readonly to?: string;
      readonly askedBy?: string;
      readonly timeoutMs?: number;
      readonly acceptDataLoss?: boolean;
    };
    readonly ReseedDto: { readonly id: string; readonly force?: boolean };
    readonly RestartStandbyDto: { readonly id: string; readonly timeoutMs?: number };
    readonly EndMaintenanceDto: { readonly dryRun?: boolean; readonly acceptDataLoss?: boolean };
    readonly CandidateDto: { readonly id: string; readonly ttlMs: number; readonly data: string };
    readonly CandidateReportDto: { readonly data: string; readonly version: number };
    readonly TermDto: { readonly id: string; readonly ttlMs: number };
    readonly GroupRecordDto: { readonly data: string; readonly version?: number };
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
      readonly reassign?: boolean;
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
      readonly reassign?: boolean;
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
      readonly readiness?: 'not-ready' | 'stopping';
      readonly incarnation?: string;
      readonly host?: string;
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
      readonly readiness?: 'not-ready' | 'stopping';
      readonly incarnation?: string;
      readonly host?: string;
      readonly revision: string;
      readonly problems?: { readonly [key: string]: string };
      readonly shards: readonly components['schemas']['HeldShardDto'][];
      readonly waitMs?: number;
    };
    readonly EvacuateDto: {
      readonly dryRun?: boolean;
      readonly minHealthy?: number;
      readonly addresses?: readonly string[];
      readonly force?: boolean;
      readonly startedAtMs?: number;
    };
    readonly MayStopDto: { readonly reserveMs?: number };
    readonly SigningRequestDto: { readonly csr: string };
    readonly RotateDto: {
      readonly certificate?: string;
      readonly key?: string;
      readonly builtIn?: boolean;
      readonly force?: boolean;
    };
    readonly GrantDto: {
      readonly role: 'viewer' | 'editor' | 'reader' | 'writer' | 'admin';
      readonly namespace?: string;
      readonly section?: string;
      readonly services?: string;
      readonly lanes?: string;
      readonly locks?: string;
      readonly failover?: string;
      readonly sharding?: string;
    };
    readonly IssueTokenDto: {
      readonly grants: readonly components['schemas']['GrantDto'][];
      readonly expiresInMs?: number;
    };
    readonly TokenGrantsDto: { readonly grants: readonly components['schemas']['GrantDto'][] };
    readonly RotateTokenDto: { readonly graceMs?: number; readonly expiresInMs?: number };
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
      readonly changedZxid?: string;
    };
    readonly AcknowledgementReport: {
      readonly summary: string;
      readonly release: number;
      readonly subscribers: number;
      readonly acknowledged: number;
      readonly delivered?: number;
      readonly superseded?: number;
      readonly reached: boolean;
      readonly lagging: readonly string[];
      readonly failed: readonly {
        readonly error: string;
        readonly needsRestart?: boolean;
        readonly waitingKeys?: readonly string[];
        readonly keyMissing?: boolean;
        readonly instanceId: string;
      }[];
      readonly rollbackTo?: number;
      readonly laggingCount: number;
      readonly failedCount: number;
      readonly lost?: readonly string[];
      readonly lostCount?: number;
      readonly unreadKeys?: readonly string[];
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
      readonly promotedFrom?: string;
      readonly warnings?: readonly string[];
      readonly atMs?: number;
      readonly forMs?: number;
      readonly decision?: {
        readonly by: string;
        readonly atMs: number;
        readonly reason?: string;
        readonly release?: number;
      };
    };
    readonly ApprovalDetails: {
      readonly strategy?: string;
      readonly stages?: readonly components['schemas']['RolloutStage'][];
      readonly strategySkipped?: string;
      readonly groups?: readonly {
        readonly application: string;
        readonly profiles: readonly string[];
        readonly subscribers: number;
        readonly canaries: readonly string[];
        readonly stage?: number;
        readonly evidence?: 'health' | 'presence' | 'requests';
      }[];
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
      readonly promotedFrom?: string;
      readonly warnings?: readonly string[];
      readonly atMs?: number;
      readonly forMs?: number;
      readonly decision?: {
        readonly by: string;
        readonly atMs: number;
        readonly reason?: string;
        readonly release?: number;
      };
      readonly documents: readonly components['schemas']['DocumentDiff'][];
      readonly schemaDiffs: readonly components['schemas']['DocumentDiff'][];
      readonly isOwn?: boolean;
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
    readonly CallGraph: {
      readonly edges: readonly {
        readonly from?: string;
        readonly to: string;
        readonly callers: number;
        readonly failing?: number;
      }[];
      readonly gaps: readonly string[];
    };
    readonly LaneList: { readonly members: readonly components['schemas']['LaneMember'][] };
    readonly LaneMember: {
      readonly lane: string;
      readonly service: string;
      readonly id: string;
      readonly state: 'serving' | 'not-serving' | 'missing';
      readonly reason?: string;
      readonly address: string;
      readonly port?: number;
      readonly sinceMs: number;
    };
    readonly RemovedLane: { readonly services: readonly string[] };
    readonly DrainReport: {
      readonly confirmed: number;
      readonly proxies: number;
      readonly waitingFor: readonly components['schemas']['ServiceCaller'][];
      readonly unconfirmable: readonly string[];
      readonly cacheMs?: number;
      readonly tcpProxies?: readonly string[];
    };
    readonly Evacuation: {
      readonly host: string;
      readonly state: 'planned' | 'blocked' | 'evacuating' | 'safe';
      readonly startedAtMs?: number;
      readonly author?: string;
      readonly steps: readonly {
        readonly kind:
          | 'failover-group'
          | 'shard-group'
          | 'service'
          | 'ensemble'
          | 'platform'
          | 'job'
          | 'lock'
          | 'semaphore'
          | 'election';
        readonly name: string;
        readonly ids: readonly string[];
        readonly state: 'pending' | 'waiting' | 'blocked' | 'done';
        readonly detail: string;
        readonly isDoubt?: true;
      }[];
      readonly warnings: readonly string[];
    };
    readonly EvacuationList: {
      readonly evacuations: readonly {
        readonly host: string;
        readonly author: string;
        readonly startedAtMs: number;
        readonly completedAtMs?: number;
      }[];
    };
    readonly ServiceCaller: {
      readonly name: string;
      readonly host?: string;
      readonly incarnation?: string;
      readonly service?: string;
      readonly kind: 'pool' | 'stream' | 'proxy' | 'template' | 'dns' | 'poll' | 'foreign' | 'platform';
      readonly revision?: string;
      readonly state: 'current' | 'behind' | 'silent' | 'unknown';
      readonly confirms: boolean;
      readonly callsInFlight?: number;
      readonly setAside?: readonly {
        readonly id: string;
        readonly reason: string;
        readonly sinceMs: number;
        readonly untilMs: number;
      }[];
    };
    readonly ServiceCallers: {
      readonly service: string;
      readonly revision: string;
      readonly callers: readonly components['schemas']['ServiceCaller'][];
      readonly total: number;
      readonly gaps: readonly string[];
    };
    readonly IssuedToken: { readonly name: string; readonly token: string; readonly expiresAtMs?: number };
    readonly TokenInfo: {
      readonly name: string;
      readonly source: 'cluster' | 'file';
      readonly grants: readonly {
        readonly role: 'viewer' | 'editor' | 'reader' | 'writer' | 'admin';
        readonly namespace?: string;
        readonly section?: string;
        readonly services?: string;
        readonly lanes?: string;
        readonly locks?: string;
        readonly failover?: string;
        readonly sharding?: string;
      }[];
      readonly state: 'valid' | 'expiring' | 'expired';
      readonly expiresAtMs?: number;
      readonly issuedAtMs?: number;
      readonly issuedBy?: string;
      readonly earlierSecretUntilMs?: number;
    };
    readonly TokenList: { readonly tokens: readonly components['schemas']['TokenInfo'][] };
    readonly ChangeList: {
      readonly changes: readonly {
        readonly atMs: number;
        readonly kind: 'application' | 'service' | 'failover-group' | 'shard-group' | 'job' | 'znode' | 'session';
        readonly name: string;
        readonly text: string;
        readonly by?: string;
      }[];
    };
    readonly CheckResults: {
      readonly checks: readonly {
        readonly id: string;
        readonly health: 'passing' | 'warning' | 'failing' | 'unknown';
        readonly reason?: string;
        readonly results?: readonly {
          readonly name: string;
          readonly health: 'passing' | 'warning' | 'failing' | 'unknown';
          readonly reason?: string;
        }[];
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
    readonly DepartureList: {
      readonly services: readonly {
        readonly service: string;
        readonly lost: number;
        readonly hosts: readonly string[];
        readonly isStopped: boolean;
      }[];
    };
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
      readonly flags?: readonly {
        readonly name: string;
        readonly before?: string;
        readonly after?: string;
        readonly paths: readonly string[];
      }[];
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
        readonly inheritedSpellings?: {
          readonly values: { readonly [key: string]: string };
          readonly keys: readonly string[];
        };
      }[];
    };
    readonly EncryptedContent: { readonly content: string; readonly warnings?: readonly string[] };
    readonly Ensemble: {
      readonly revision: string;
      readonly members: readonly {
        readonly id?: number;
        readonly address: string;
        readonly state:
          'leader' | 'follower' | 'observer' | 'standalone' | 'read-only' | 'looking' | 'unreachable' | 'unknown';
        readonly problem?: string;
        readonly trouble?: string;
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
    readonly EventPage: {
      readonly events: readonly components['schemas']['TimelineEvent'][];
      readonly cursor: number;
      readonly hasMore: boolean;
      readonly lastId: number;
      readonly isRecording: boolean;
    };
    readonly FailoverGroup: {
      readonly group: string;
      readonly active?: {
        readonly id: string;
        readonly address?: string;
        readonly ports?: { readonly [key: string]: number };
        readonly token: number;
        readonly sinceMs: number;
        readonly problem?: string;
      };
      readonly vacantSinceMs?: number;
      readonly candidates: readonly {
        readonly incarnation?: string;
        readonly host?: string;
        readonly id: string;
        readonly priority: number;
        readonly address?: string;
        readonly problem?: string;
        readonly notReady?: string;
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
            readonly refusesWrites?: string;
            readonly timelineMax?: number;
          };
          readonly stall?: string;
          readonly storageProblem?: string;
          readonly acknowledges: boolean;
          readonly neverPromote?: boolean;
          readonly lagMax?: number;
          readonly failsafeAddress?: string;
          readonly demotesInPlace?: boolean;
        };
        readonly reseed?: components['schemas']['FailoverReseed'];
        readonly lag?: number;
        readonly ineligible?: string;
      }[];
      readonly transitions: readonly components['schemas']['FailoverTransition'][];
      readonly paused?: { readonly askedBy: string; readonly sinceMs: number };
      readonly maintenance?: {
        readonly askedBy: string;
        readonly sinceMs: number;
        readonly position?: { readonly timeline: number; readonly offset: string };
      };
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
        readonly unprotected?: string;
        readonly notSynchronous?: string;
        readonly warnings: readonly string[];
      };
      readonly revision: string;
    };
    readonly FailoverGroupList: { readonly groups: readonly string[] };
    readonly FailoverHandBackPlan: {
      readonly primary?: string;
      readonly steps: readonly string[];
      readonly risks: readonly string[];
      readonly obstacles: readonly string[];
    };
    readonly FailoverReseed: {
      readonly token: number;
      readonly state: 'copying' | 'copied' | 'failed';
      readonly percent: number;
      readonly error?: string;
    };
    readonly FailoverTransition: {
      readonly from?: string;
      readonly to: string;
      readonly cause:
        'first-start' | 'restart' | 'crash' | 'unhealthy' | 'shutdown' | 'switchover' | 'failover' | 'fail-back';
      readonly askedBy?: string;
      readonly oldActive?: 'stopped' | 'fenced' | 'unfenced';
      readonly isNewProcess?: boolean;
      readonly beganAtMs: number;
      readonly activeAtMs: number;
      readonly gapMs?: number;
    };
    readonly GrpcCheck: {
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly warnAfter?: number;
      readonly portName?: string;
      readonly kind: 'grpc';
      readonly port?: number;
      readonly tls?: boolean;
      readonly tlsServerName?: string;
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
      readonly revoked?: readonly { readonly id: string; readonly token: number }[];
    };
    readonly HostList: {
      readonly hosts: readonly {
        readonly host: string;
        readonly instances: number;
        readonly healthy: number;
        readonly hasLosses?: boolean;
        readonly services: readonly string[];
      }[];
    };
    readonly HttpCheck: {
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly warnAfter?: number;
      readonly portName?: string;
      readonly kind: 'http';
      readonly path?: string;
      readonly port?: number;
      readonly tls?: boolean;
      readonly tlsServerName?: string;
      readonly method?: 'GET' | 'HEAD' | 'OPTIONS' | 'POST';
      readonly headers?: { readonly [key: string]: string };
      readonly followsRedirects?: boolean;
      readonly statuses?: readonly number[];
      readonly warningStatuses?: readonly number[];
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
      readonly incarnation?: string;
      readonly host?: string;
      readonly hostAddresses?: readonly string[];
      readonly address: string;
      readonly port?: number;
      readonly sslPort?: number;
      readonly ports?: { readonly [key: string]: number };
      readonly metadata: { readonly [key: string]: string };
      readonly tags?: readonly string[];
      readonly zone?: string;
      readonly weight: number;
      readonly version?: string;
      readonly status: 'UP' | 'DOWN' | 'DRAINING';
      readonly drain?: {
        readonly minMs?: number;
        readonly activity?: 'unknown' | 'busy' | 'quiet' | 'idle';
        readonly detail?: string;
        readonly hasOnlyConnections?: boolean;
      };
      readonly check?:
        components['schemas']['HttpCheck'] | components['schemas']['TcpCheck'] | components['schemas']['GrpcCheck'];
      readonly checks?: readonly (
        | {
            readonly name: string;
            readonly intervalMs?: number;
            readonly timeoutMs?: number;
            readonly rise?: number;
            readonly fall?: number;
            readonly warnAfter?: number;
            readonly portName?: string;
            readonly kind: 'http';
            readonly path?: string;
            readonly port?: number;
            readonly tls?: boolean;
            readonly tlsServerName?: string;
            readonly method?: 'GET' | 'HEAD' | 'OPTIONS' | 'POST';
            readonly headers?: { readonly [key: string]: string };
            readonly followsRedirects?: boolean;
            readonly statuses?: readonly number[];
            readonly warningStatuses?: readonly number[];
          }
        | {
            readonly name: string;
            readonly intervalMs?: number;
            readonly timeoutMs?: number;
            readonly rise?: number;
            readonly fall?: number;
            readonly warnAfter?: number;
            readonly portName?: string;
            readonly kind: 'tcp';
            readonly port?: number;
          }
        | {
            readonly name: string;
            readonly intervalMs?: number;
            readonly timeoutMs?: number;
            readonly rise?: number;
            readonly fall?: number;
            readonly warnAfter?: number;
            readonly portName?: string;
            readonly kind: 'grpc';
            readonly port?: number;
            readonly tls?: boolean;
            readonly tlsServerName?: string;
            readonly serviceName?: string;
          }
        | { readonly name: string; readonly kind: 'ttl'; readonly ttlMs?: number }
      )[];
      readonly uriSpec?: components['schemas']['UriTemplate'];
      readonly ownStatus?: 'UP' | 'DOWN' | 'DRAINING';
      readonly health: 'passing' | 'warning' | 'failing' | 'unknown';
      readonly healthReason?: string;
      readonly checkResults?: readonly {
        readonly name: string;
        readonly health: 'passing' | 'warning' | 'failing' | 'unknown';
        readonly reason?: string;
      }[];
      readonly hostProblem?: { readonly state: 'unreachable' | 'unknown'; readonly sinceMs: number };
      readonly registeredAtMs: number;
      readonly serviceType: 'DYNAMIC' | 'STATIC' | 'PERMANENT' | 'DYNAMIC_SEQUENTIAL';
      readonly lease?: components['schemas']['InstanceLease'];
      readonly preserved?: true;
    };
    readonly InstanceChanges: {
      readonly service: string;
      readonly revision: string;
      readonly preserved: boolean;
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
    readonly ConditionList: {
      readonly services: readonly {
        readonly service: string;
        readonly state: 'unserved' | 'degraded' | 'idle';
        readonly text: string;
      }[];
    };
    readonly DeclaredKey: {
      readonly name: string;
      readonly type?: 'boolean' | 'integer' | 'number' | 'string' | 'array' | 'object';
      readonly defaultText?: string;
      readonly minimum?: number;
      readonly maximum?: number;
      readonly choices?: readonly string[];
      readonly description?: string;
      readonly allowed: string;
      readonly isSet: boolean;
    };
    readonly StoredDeclaration: { readonly id: string };
    readonly EffectiveKey: {
      readonly name: string;
      readonly path?: readonly string[];
      readonly text: string;
      readonly isNumber?: boolean;
      readonly isString?: boolean;
      readonly profile?: string;
      readonly isInherited?: boolean;
      readonly isSecret?: boolean;
      readonly isEnvironmentKey?: boolean;
      readonly isShared?: boolean;
      readonly value: unknown;
      readonly document: string;
      readonly overrides?: string;
      readonly description?: string;
      readonly changed?: {
        readonly release: number;
        readonly author: string;
        readonly atMs: number;
        readonly mayBeOlder?: boolean;
      };
      readonly awaitsRestart?: boolean;
      readonly isUnread?: boolean;
      readonly referrers?: readonly { readonly scope: string; readonly name: string }[];
    };
    readonly KeyComparison: {
      readonly release: number;
      readonly differences: readonly components['schemas']['KeyDifference'][];
    };
    readonly KeyDifference: {
      readonly name: string;
      readonly source?: string;
      readonly target?: string;
      readonly isNestedDifferently?: boolean;
      readonly heldBack?: 'environment' | 'inherited' | 'removal' | 'secret';
      readonly edit: {
        readonly name: string;
        readonly path?: readonly string[];
        readonly profile?: string;
        readonly document?: string;
        readonly text?: string;
        readonly type?: 'json' | 'string';
        readonly isNumber?: boolean;
        readonly unset?: boolean;
        readonly flag?: {
          readonly isNew?: boolean;
          readonly isOn?: boolean;
          readonly share?: number;
          readonly add?: readonly {
            readonly attribute: string;
            readonly operator: 'is' | 'starts_with' | 'ends_with';
            readonly value: string;
          }[];
          readonly remove?: readonly {
            readonly attribute: string;
            readonly operator: 'is' | 'starts_with' | 'ends_with';
            readonly value: string;
          }[];
        };
      };
      readonly needsReveal?: boolean;
    };
    readonly KeyMatch: {
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly document: string;
      readonly profile?: string;
      readonly name?: string;
      readonly text: string;
      readonly isRollingOut?: boolean;
      readonly referrers?: readonly { readonly scope: string; readonly name: string }[];
    };
    readonly KeyMatches: {
      readonly matches: readonly components['schemas']['KeyMatch'][];
      readonly total: number;
      readonly unreadable: readonly { readonly namespace: string; readonly application?: string }[];
      readonly unsearchedSecrets?: number;
    };
    readonly KeyTable: {
      readonly release: number;
      readonly rollingOut?: number;
      readonly keys: readonly components['schemas']['EffectiveKey'][];
      readonly declared?: readonly components['schemas']['DeclaredKey'][];
      readonly flags?: readonly components['schemas']['ListedFlag'][];
      readonly profiles: readonly string[];
      readonly otherDocuments: readonly string[];
    };
    readonly ListedFlag: {
      readonly name: string;
      readonly value?: unknown;
      readonly summary: string;
      readonly profile?: string;
      readonly isInherited?: boolean;
      readonly changed?: {
        readonly release: number;
        readonly author: string;
        readonly atMs: number;
        readonly mayBeOlder?: boolean;
      };
      readonly usedAtMs?: number;
      readonly split: readonly { readonly variant: string; readonly count: number }[];
      readonly stale?: string;
    };
    readonly ReleaseChoices: {
      readonly strategies: readonly string[];
      readonly requiredStrategy?: string;
      readonly requiresApproval: boolean;
      readonly emergencyRole: 'admin' | 'writer';
    };
    readonly RevealedKey: { readonly text: string };
    readonly LeasedInstance: {
      readonly instance: components['schemas']['Instance'];
      readonly lease: {
        readonly leaseId: string;
        readonly ttlMs: number;
        readonly heartbeatEveryMs: number;
        readonly wantsTraffic?: boolean;
      };
    };
    readonly LinkAnswer: {
      readonly isCurrent: boolean;
      readonly renewed: readonly components['schemas']['LeasedInstance'][];
      readonly gone: readonly components['schemas']['LinkLeaseError'][];
      readonly events: readonly components['schemas']['LinkEvent'][];
      readonly stale: readonly string[];
      readonly reported: readonly string[];
      readonly errors: readonly components['schemas']['LinkError'][];
      readonly ignored?: readonly { readonly key: string; readonly fields: readonly string[] }[];
    };
    readonly LinkError: {
      readonly key: string;
      readonly isOfReport: boolean;
      readonly problem: components['schemas']['LinkProblem'];
    };
    readonly LinkEvent: {
      readonly key: string;
      readonly kind: string;
      readonly revision: string;
      readonly data: { readonly [key: string]: unknown };
    };
    readonly LinkLeaseError: {
      readonly service: string;
      readonly id: string;
      readonly problem: components['schemas']['LinkProblem'];
    };
    readonly LinkProblem: {
      readonly type: string;
      readonly status: number;
      readonly detail: string;
      readonly errors?: readonly { readonly field: string; readonly message: string }[];
    };
    readonly Liveness: { readonly status: 'live' };
    readonly Me: {
      readonly name: string;
      readonly isAuthenticated: boolean;
      readonly isAdminOfEverything: boolean;
      readonly grants: readonly {
        readonly role: 'viewer' | 'editor' | 'reader' | 'writer' | 'admin';
        readonly namespace?: string;
        readonly section?: string;
        readonly services?: string;
        readonly lanes?: string;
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
      readonly process?: { readonly name: string; readonly incarnation: string; readonly host?: string };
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
    readonly JobList: {
      readonly jobs: readonly {
        readonly name: string;
        readonly lastRunMs: number;
        readonly runs: readonly {
          readonly dueAtMs: number;
          readonly attempt: number;
          readonly process: string;
          readonly host?: string;
          readonly beganAtMs: number;
          readonly endedAtMs?: number;
          readonly error?: string;
          readonly stack?: string;
          readonly hasArguments?: boolean;
          readonly requestedBy?: string;
          readonly stoppedBy?: string;
          readonly missedSinceMs?: number;
          readonly state: 'running' | 'interrupted' | 'finished' | 'failed' | 'abandoned' | 'stopped' | 'waiting';
        }[];
        readonly schedule?: {
          readonly kind: 'cron' | 'interval' | 'caller' | 'none';
          readonly cron?: string;
          readonly timeZone?: string;
          readonly intervalMs?: number;
          readonly catchesUp: boolean;
          readonly isRunnable: boolean;
        };
        readonly nextDueAtMs?: number;
        readonly missedSinceMs?: number;
        readonly pause?: { readonly author: string; readonly sinceMs: number; readonly untilMs?: number };
        readonly isLocked?: boolean;
        readonly problems?: readonly { readonly kind: 'failed' | 'overdue' | 'paused'; readonly text: string }[];
        readonly instances?: readonly { readonly id: string; readonly service: string; readonly host?: string }[];
      }[];
    };
    readonly JobStatus: {
      readonly name: string;
      readonly lastRunMs: number;
      readonly runs: readonly {
        readonly dueAtMs: number;
        readonly attempt: number;
        readonly process: string;
        readonly host?: string;
        readonly beganAtMs: number;
        readonly endedAtMs?: number;
        readonly error?: string;
        readonly stack?: string;
        readonly hasArguments?: boolean;
        readonly requestedBy?: string;
        readonly stoppedBy?: string;
        readonly missedSinceMs?: number;
        readonly state: 'running' | 'interrupted' | 'finished' | 'failed' | 'abandoned' | 'stopped' | 'waiting';
      }[];
      readonly schedule?: {
        readonly kind: 'cron' | 'interval' | 'caller' | 'none';
        readonly cron?: string;
        readonly timeZone?: string;
        readonly intervalMs?: number;
        readonly catchesUp: boolean;
        readonly isRunnable: boolean;
      };
      readonly nextDueAtMs?: number;
      readonly missedSinceMs?: number;
      readonly pause?: { readonly author: string; readonly sinceMs: number; readonly untilMs?: number };
      readonly isLocked?: boolean;
      readonly problems?: readonly { readonly kind: 'failed' | 'overdue' | 'paused'; readonly text: string }[];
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
      readonly emergencyRequiresAdmin?: boolean;
      readonly environmentKeys?: readonly string[];
      readonly watchMs?: number;
    };
    readonly ReleasePlan: {
      readonly strategy?: string;
      readonly stages?: readonly components['schemas']['RolloutStage'][];
      readonly strategySkipped?: string;
      readonly groups?: readonly {
        readonly application: string;
        readonly profiles: readonly string[];
        readonly subscribers: number;
        readonly canaries: readonly string[];
        readonly stage?: number;
        readonly evidence?: 'health' | 'presence' | 'requests';
      }[];
      readonly base: number;
      readonly rollbackOf?: number;
      readonly undoneEmergencies?: readonly {
        readonly release: number;
        readonly author: string;
        readonly comment: string;
        readonly keys?: readonly string[];
      }[];
      readonly keptSecrets?: readonly { readonly document: string; readonly name: string }[];
      readonly kept?: readonly { readonly document: string; readonly name: string }[];
      readonly news?: readonly string[];
      readonly documents: readonly components['schemas']['DocumentDiff'][];
      readonly applications?: readonly string[];
      readonly instances: readonly string[];
      readonly requiresApproval: boolean;
      readonly rollingOut?: number;
      readonly warnings: readonly string[];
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
        readonly kind: 'application' | 'failover-group' | 'job' | 'service' | 'shard-group';
        readonly name: string;
        readonly text: string;
        readonly isCritical: boolean;
        readonly isSuspicion?: boolean;
        readonly failsCalls?: boolean;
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
    readonly Reencryption: { readonly release?: components['schemas']['Release']; readonly strategySkipped?: string };
    readonly Release: {
      readonly source?: { readonly plan: string; readonly commit?: string; readonly name?: string };
      readonly promotedFrom?: string;
      readonly approvedBy?: string;
      readonly scheduled?: string;
      readonly emergency?: true;
      readonly release: number;
      readonly parent: number;
      readonly author: string;
      readonly comment: string;
      readonly createdAtMs: number;
      readonly rollbackOf?: number;
      readonly revertOf?: number;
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
      readonly isUnchanged?: true;
      readonly failedRelease?: number;
      readonly acknowledgement?: components['schemas']['AcknowledgementReport'];
      readonly strategySkipped?: string;
      readonly groups?: readonly {
        readonly application: string;
        readonly profiles: readonly string[];
        readonly subscribers: number;
        readonly canaries: readonly string[];
        readonly stage?: number;
        readonly evidence?: 'health' | 'presence' | 'requests';
      }[];
      readonly kept?: readonly { readonly document: string; readonly name: string }[];
      readonly end?: components['schemas']['ScheduledChange'];
      readonly warnings?: readonly string[];
    };
    readonly ScheduledChange: {
      readonly id: string;
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly status: 'cancelled' | 'failed' | 'pending' | 'released' | 'replaced' | 'scheduled';
      readonly atMs?: number;
      readonly forMs?: number;
      readonly reverts?: readonly number[];
      readonly author: string;
      readonly comment: string;
      readonly createdAtMs: number;
      readonly keys: readonly { readonly document: string; readonly name: string }[];
      readonly documents: readonly components['schemas']['DocumentDiff'][];
      readonly outcome?: {
        readonly atMs: number;
        readonly release?: number;
        readonly reason?: string;
        readonly by?: string;
      };
      readonly isDismissed?: true;
    };
    readonly RevealedValue: { readonly value: unknown };
    readonly Rollout: {
      readonly allowRefusals?: boolean;
      readonly allowSlower?: boolean;
      readonly watchMs?: number;
      readonly release: number;
      readonly base: number;
      readonly stages: readonly components['schemas']['RolloutStage'][];
      readonly stage: number;
      readonly status: 'soaking' | 'awaiting-promotion';
      readonly hasSelected?: boolean;
      readonly seats?: readonly {
        readonly group: string;
        readonly name: string;
        readonly state: 'left' | 'offered' | 'running' | 'soaked';
        readonly handovers: number;
        readonly lapse?: string;
        readonly wasRegistered?: boolean;
        readonly isUntraced?: boolean;
      }[];
      readonly seatedStage?: number;
      readonly canaries?: readonly string[];
      readonly untraced?: readonly string[];
      readonly untracedGroups?: readonly string[];
      readonly lapsedInStage?: number;
      readonly awaitsStart?: readonly string[];
      readonly rollCall?: number;
      readonly isUnwatched?: boolean;
      readonly requests?: {
        readonly stage: number;
        readonly groups: readonly {
          readonly group: string;
          readonly canaries: { readonly total: number; readonly failed: number; readonly refused?: number };
          readonly others: { readonly total: number; readonly failed: number; readonly refused?: number };
          readonly before?: { readonly total: number; readonly failed: number; readonly refused?: number };
          readonly result: 'fail' | 'idle' | 'pass' | 'unknown';
          readonly isUncounted?: boolean;
          readonly countProblem?: string;
          readonly observedMs?: number;
          readonly objection?: string;
          readonly symptom?: 'failed' | 'refused' | 'hung' | 'slow' | 'silent' | 'logged';
          readonly isWaiting?: boolean;
          readonly routes?: readonly {
            readonly route: string;
            readonly canaries: {
              readonly total: number;
              readonly failed: number;
              readonly refused?: number;
              readonly p90Ms?: number;
            };
            readonly others: {
              readonly total: number;
              readonly failed: number;
              readonly refused?: number;
              readonly p90Ms?: number;
            };
            readonly isWorse?: boolean;
          }[];
          readonly evidence: { readonly [key: string]: number | readonly number[] };
          readonly unseen?: readonly string[];
        }[];
        readonly round: number;
        readonly asked: readonly string[];
        readonly isCumulative?: boolean;
        readonly namedCount: number;
      };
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
      readonly evidence?: readonly string[];
      readonly unproven?: readonly string[];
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
    readonly NamespaceContents: {
      readonly scopes: readonly {
        readonly application?: string;
        readonly release: number;
        readonly documents: readonly components['schemas']['Document'][];
        readonly schemas: { readonly [key: string]: unknown };
      }[];
      readonly next?: string;
    };
    readonly ScopeList: {
      readonly scopes: readonly {
        readonly rejectedBy?: readonly { readonly instanceId: string; readonly error: string }[];
        readonly scope: { readonly namespace: string; readonly application?: string };
        readonly release: number;
        readonly lastRelease: number;
        readonly rollout?: components['schemas']['Rollout'];
        readonly lastRollout?: components['schemas']['RolloutOutcome'];
        readonly watch?: {
          readonly allowRefusals?: boolean;
          readonly allowSlower?: boolean;
          readonly watchMs?: number;
          readonly release: number;
          readonly base: number;
          readonly earlierBases?: readonly number[];
          readonly unproven?: readonly {
            readonly release: number;
            readonly leftMs: number;
            readonly isAwaited?: boolean;
          }[];
          readonly passedAfter?: number;
          readonly countsFrom?: number;
          readonly observedMs?: number;
          readonly status: 'watching' | 'passed' | 'suspected';
          readonly reason?: string;
          readonly suspectedAtMs?: number;
          readonly suspectedRelease?: number;
          readonly isStanding?: boolean;
          readonly goingBack?: {
            readonly release: number;
            readonly record: {
              readonly hash: string;
              readonly sizeBytes: number;
              readonly encoding: 'plain' | 'brotli';
              readonly parts: number;
              readonly usesReferences?: true;
            };
            readonly without?: readonly number[];
            readonly standsFor?: number;
            readonly replicas: readonly string[];
            readonly staying?: readonly string[];
            readonly programs?: readonly string[];
          };
          readonly result?: string;
          readonly undoes?: readonly number[];
          readonly restores?: number;
          readonly rollbackError?: string;
          readonly unseen?: readonly string[];
          readonly isUnseen?: boolean;
          readonly endsAtMs?: number;
        };
        readonly removal?: {
          readonly release: number;
          readonly author: string;
          readonly comment: string;
          readonly atMs: number;
        };
      }[];
    };
    readonly ScopePlan: {
      readonly strategy?: string;
      readonly stages?: readonly components['schemas']['RolloutStage'][];
      readonly strategySkipped?: string;
      readonly groups?: readonly {
        readonly application: string;
        readonly profiles: readonly string[];
        readonly subscribers: number;
        readonly canaries: readonly string[];
        readonly stage?: number;
        readonly evidence?: 'health' | 'presence' | 'requests';
      }[];
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly release: number;
      readonly step: number;
      readonly documents: readonly components['schemas']['DocumentDiff'][];
      readonly schemas: readonly { readonly name: string; readonly kind: 'added' | 'changed' | 'removed' }[];
      readonly unmanaged: readonly string[];
      readonly outsideEdits: readonly {
        readonly release: number;
        readonly author: string;
        readonly comment: string;
        readonly keys?: readonly string[];
      }[];
      readonly applications?: readonly string[];
      readonly instances: readonly string[];
      readonly drift?: readonly { readonly document: string; readonly name: string }[];
      readonly news?: readonly string[];
      readonly failedRelease?: number;
      readonly held?: string;
      readonly rollingOut?: number;
      readonly errors: readonly string[];
      readonly warnings?: readonly string[];
    };
    readonly ScopeStatus: {
      readonly scope: { readonly namespace: string; readonly application?: string };
      readonly release: number;
      readonly lastRelease: number;
      readonly rollout?: components['schemas']['Rollout'];
      readonly lastRollout?: components['schemas']['RolloutOutcome'];
      readonly watch?: {
        readonly allowRefusals?: boolean;
        readonly allowSlower?: boolean;
        readonly watchMs?: number;
        readonly release: number;
        readonly base: number;
        readonly earlierBases?: readonly number[];
        readonly unproven?: readonly {
          readonly release: number;
          readonly leftMs: number;
          readonly isAwaited?: boolean;
        }[];
        readonly passedAfter?: number;
        readonly countsFrom?: number;
        readonly observedMs?: number;
        readonly status: 'watching' | 'passed' | 'suspected';
        readonly reason?: string;
        readonly suspectedAtMs?: number;
        readonly suspectedRelease?: number;
        readonly isStanding?: boolean;
        readonly goingBack?: {
          readonly release: number;
          readonly record: {
            readonly hash: string;
            readonly sizeBytes: number;
            readonly encoding: 'plain' | 'brotli';
            readonly parts: number;
            readonly usesReferences?: true;
          };
          readonly without?: readonly number[];
          readonly standsFor?: number;
          readonly replicas: readonly string[];
          readonly staying?: readonly string[];
          readonly programs?: readonly string[];
        };
        readonly result?: string;
        readonly undoes?: readonly number[];
        readonly restores?: number;
        readonly rollbackError?: string;
        readonly unseen?: readonly string[];
        readonly isUnseen?: boolean;
        readonly endsAtMs?: number;
      };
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
    readonly ServiceCounts: {
      readonly services: readonly {
        readonly service: string;
        readonly healthy: number;
        readonly instances: number;
        readonly localOnly?: number;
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
    readonly ServiceTraffic: {
      readonly service: string;
      readonly total: {
        readonly perSecond: number;
        readonly failedShare: number;
        readonly medianMs?: number;
        readonly p95Ms?: number;
      };
      readonly routes: readonly {
        readonly perSecond: number;
        readonly failedShare: number;
        readonly medianMs?: number;
        readonly p95Ms?: number;
        readonly name: string;
        readonly instances: readonly {
          readonly perSecond: number;
          readonly failedShare: number;
          readonly medianMs?: number;
          readonly p95Ms?: number;
          readonly name: string;
        }[];
      }[];
      readonly calls: readonly {
        readonly perSecond: number;
        readonly failedShare: number;
        readonly medianMs?: number;
        readonly p95Ms?: number;
        readonly name: string;
      }[];
      readonly instances: readonly {
        readonly perSecond: number;
        readonly failedShare: number;
        readonly medianMs?: number;
        readonly p95Ms?: number;
        readonly name: string;
      }[];
      readonly silent: readonly string[];
      readonly instanceCount: number;
    };
    readonly SessionPage: {
      readonly total: number;
      readonly sessions: readonly {
        readonly id: string;
        readonly timeoutMs: number;
        readonly ephemeralCount: number;
        readonly ephemerals: readonly string[];
        readonly isPlatform?: boolean;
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
              readonly transitions: readonly (readonly string[])[];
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
        readonly readiness?: 'not-ready' | 'stopping';
        readonly awaySinceMs?: number;
        readonly incarnation?: string;
        readonly host?: string;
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
    readonly SoakQuestion: {
      readonly soaks: readonly {
        readonly key: string;
        readonly level: 'defaults' | 'own';
        readonly release: number;
        readonly soakMs: number;
      }[];
      readonly counts?: readonly {
        readonly key: string;
        readonly round: number;
        readonly byRoute?: boolean;
        readonly isCumulative?: boolean;
        readonly yieldsJobs?: boolean;
      }[];
    };
    readonly PreflightQuestion: {
      readonly id: string;
      readonly config: components['schemas']['EffectiveConfiguration'];
    };
    readonly Subscriber: {
      readonly instanceId: string;
      readonly incarnation?: string;
      readonly host?: string;
      readonly profiles: readonly string[];
      readonly labels: { readonly [key: string]: string };
      readonly release: number;
      readonly defaultsRelease: number;
      readonly unconfirmed?: boolean;
      readonly restartPending?: boolean;
      readonly waitingKeys?: readonly string[];
      readonly hiddenVariables?: readonly string[];
      readonly failed?: {
        readonly error: string;
        readonly needsRestart?: boolean;
        readonly waitingKeys?: readonly string[];
        readonly keyMissing?: boolean;
        readonly release: number;
        readonly defaultsRelease: number;
      };
      readonly owner?: string;
      readonly lags: boolean;
    };
    readonly SubscriberList: {
      readonly release: number;
      readonly subscribers: readonly components['schemas']['Subscriber'][];
      readonly ended?: readonly {
        readonly application: string;
        readonly instanceId: string;
        readonly profiles: readonly string[];
        readonly incarnation: string;
        readonly host?: string;
        readonly ending: 'left' | 'lost' | 'replaced' | 'revoked';
        readonly given?: { readonly release: number; readonly defaultsRelease: number };
        readonly endedAtMs?: number;
      }[];
    };
    readonly TcpCheck: {
      readonly intervalMs?: number;
      readonly timeoutMs?: number;
      readonly rise?: number;
      readonly fall?: number;
      readonly warnAfter?: number;
      readonly portName?: string;
      readonly kind: 'tcp';
      readonly port?: number;
    };
    readonly TimelineEvent: {
      readonly kind:
        | 'instance.registered'
        | 'instance.left'
        | 'instance.lost'
        | 'instance.replaced'
        | 'instance.revoked'
        | 'instance.gone'
        | 'instance.draining'
        | 'instance.down'
        | 'instance.up'
        | 'check.failing'
        | 'check.warning'
        | 'check.passing'
        | 'check.unknown'
        | 'check.flapping'
        | 'preservation.started'
        | 'preservation.ended'
        | 'release.published'
        | 'release.staged'
        | 'release.completed'
        | 'release.rejected'
        | 'release.suspected'
        | 'release.rolled_back'
        | 'failover.activated'
        | 'failover.candidate_joined'
        | 'failover.candidate_gone'
        | 'shards.moved'
        | 'job.failed'
        | 'job.abandoned'
        | 'leader.changed'
        | 'server.started'
        | 'server.stopped'
        | 'server.lost'
        | 'evacuation.started'
        | 'evacuation.completed'
        | 'evacuation.blocked'
        | 'evacuation.undone'
        | 'operator.acted'
        | 'timeline.gap';
      readonly subject: {
        readonly kind:
          | 'service'
          | 'application'
          | 'failover-group'
          | 'shard-group'
          | 'job'
          | 'host'
          | 'server'
          | 'znode'
          | 'session'
          | 'timeline';
        readonly name: string;
      };
      readonly text: string;
      readonly author?: string;
      readonly process?: string;
      readonly incarnation?: string;
      readonly host?: string;
      readonly address?: string;
      readonly reason?: string;
      readonly release?: number;
      readonly healthyBefore?: number;
      readonly healthy?: number;
      readonly id: number;
      readonly atMs: number;
      readonly count?: number;
    };
    readonly TrafficReceipt: { readonly isWanted: boolean };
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
      readonly reason?: string;
      readonly currentRelease?: number;
      readonly documents?: readonly string[];
      readonly approval?: string;
      readonly rolloutRelease?: number;
    };
  };
}
