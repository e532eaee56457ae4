import type { CallOptions } from '@corral/client';
import type { PlannedGroup } from '../records/planned-group.js';
import type { RolloutSpec, StageSpec } from '../records/rollout-spec.js';
import type { MergeOptions, OutsideEdit, ReleaseRequest } from '../records/types.js';
import type { DocumentDiff } from '../values/diff/documents.js';
import type { DocumentWrite } from '../values/documents.js';
import type { Scope, DocumentKeyName } from '../values/names.js';

/** The documents and schemas that an application should have. Without `application`, they are the defaults of the namespace. */
export interface DesiredScope {
  readonly application?: string | undefined;
  readonly documents: readonly DocumentWrite[];
  /** The JSON Schemas by document name. The name `*` stands for the merged tree. */
  readonly schemas?: Readonly<Record<string, unknown>> | undefined;
}

export interface PlanRequest extends MergeOptions {
  readonly namespace: string;
  readonly scopes: readonly DesiredScope[];
  /** If true, the plan also deletes the documents and schemas that the folder has never had. */
  readonly prune?: boolean | undefined;
  /** If true, `scopes` are no folder: their documents replace the stored ones whole, and other applications are ignored. */
  readonly partial?: boolean | undefined;
  /** The name of the folder. Default: `folder`. */
  readonly source?: string | undefined;
  /** Accepts changes that seem unable to take effect. */
  readonly force?: boolean | undefined;
  /** The hash of a plan that is being applied. The releases that it has made do not change the hash. */
  readonly resumes?: string | undefined;
  /** The stages to check against the running instances. Default: those of the required strategy. */
  readonly rollout?: RolloutSpec | undefined;
  /** A named strategy to check instead of stages. */
  readonly strategy?: string | undefined;
}

export type PlanOptions = Pick<CallOptions, 'signal'>;

export interface SchemaChange {
  /** A document, or `*` for the merged tree. */
  readonly name: string;
  readonly kind: DocumentDiff['kind'];
}

/** How a change would reach its subscribers. */
export interface StagingPlan {
  /** The name of the strategy from which the stages come. */
  readonly strategy?: string | undefined;
  /** The field is absent if all subscribers would get the change at once. */
  readonly stages?: readonly StageSpec[] | undefined;
  /** Why the change would not be staged, although stages were asked for or are required. */
  readonly strategySkipped?: string | undefined;
  /** The groups that the change affects, if it would be released in stages. */
  readonly groups?: readonly PlannedGroup[];
}

/** One change of one scope: either documents and schemas, or a rollback. */
export interface ReleasePlanRequest
  extends
    MergeOptions,
    Pick<
      ReleaseRequest,
      'edits' | 'emergency' | 'file' | 'force' | 'revert' | 'rollout' | 'schemas' | 'scope' | 'strategy'
    > {
  readonly changes?: ReleaseRequest['changes'] | undefined;
  /** Plans a rollback to `release`, by default to the previous one. */
  readonly rollback?:
    | {
        readonly release?: number | undefined;
        readonly withSchemas?: boolean | undefined;
        readonly withSecrets?: boolean | undefined;
      }
    | undefined;
}

/** What publishing a valid change would do now. */
export interface ReleasePlan extends StagingPlan {
  /** The current release. Pass it as `expectedRelease` when publishing. */
  readonly base: number;
  /** The release that a rollback would repeat. */
  readonly rollbackOf?: number | undefined;
  /** The emergencies that a rollback would undo. `warnings` describes them too. */
  readonly undoneEmergencies?: readonly OutsideEdit[] | undefined;
  /** The secrets that a rollback would keep, because they were changed after its target. `warnings` names them too. */
  readonly keptSecrets?: readonly DocumentKeyName[] | undefined;
  /** The keys that differ from the file, and stay as they are because the file has not changed them. */
  readonly kept?: readonly DocumentKeyName[] | undefined;
  /** The documents that have changed in the file. Publish it even if no value changes, so that Corral remembers them. */
  readonly news?: readonly string[] | undefined;
  /** The differences in the documents, with secrets masked. */
  readonly documents: readonly DocumentDiff[];
  /** For the defaults of a namespace, the applications that get another value, by inheritance or through a reference. */
  readonly applications?: readonly string[] | undefined;
  /** The live subscribers that see a changed document. */
  readonly instances: readonly string[];
  /** Whether the change would become a proposal. */
  readonly requiresApproval: boolean;
  /** The release that is being rolled out. Only an emergency can be published before that rollout has ended. */
  readonly rollingOut?: number | undefined;
  readonly warnings: readonly string[];
}

/** What would happen to one scope. */
export interface ScopePlan extends StagingPlan {
  readonly scope: Scope;
  /** The current release. Pass it as `expectedRelease` when applying the plan. */
  readonly release: number;
  /** The order in which the releases are valid. A step may begin when the releases of all lower steps have reached all subscribers. */
  readonly step: number;
  /** The differences in the documents. Secrets are masked, and `text` is given only for plain text without secrets. */
  readonly documents: readonly DocumentDiff[];
  readonly schemas: readonly SchemaChange[];
  /** Documents, and schemas as `schema:NAME`, that only `prune` would delete. */
  readonly unmanaged: readonly string[];
  /** The latest releases that have changed a document with `drift`, or an `unmanaged` one, since the last release from a file. */
  readonly outsideEdits: readonly OutsideEdit[];
  /** For the defaults of a namespace, the applications that get another value, by inheritance or through a reference. */
  readonly applications?: readonly string[] | undefined;
  /** The live subscribers that see a changed document. */
  readonly instances: readonly string[];
  /** The keys that differ from the folder, and stay as they are because the folder has not changed them. */
  readonly drift?: readonly DocumentKeyName[];
  /** The documents that have changed in the folder. Publish them with `source` even if no value changes, so that Corral remembers them. */
  readonly news?: readonly string[];
  /** The last release of the folder, if that has failed and was taken back, and the folder has not changed since. */
  readonly failedRelease?: number | undefined;
  /** Why these changes must wait, although other scopes can be released. `errors` has this reason too. */
  readonly held?: string | undefined;
  /** The release that is being rolled out, if any. The differences then refer to that release. */
  readonly rollingOut?: number;
  readonly errors: readonly string[];
  /** Reasons why the release is likely to fail although it is valid. The field is absent if there are none. */
  readonly warnings?: readonly string[];
}

export interface NamespacePlan {
  /** This hash changes with the desired state, and with every release of a scope that the plan depends on. */
  readonly hash: string;
  /** The scopes that have anything to report, ordered by step. */
  readonly scopes: readonly ScopePlan[];
  /** How many scopes are as desired. */
  readonly unchanged: number;
}
