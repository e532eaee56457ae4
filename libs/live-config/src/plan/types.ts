import type { CallOptions } from '@corral/client';
import type { DocumentDiff } from '../diff/documents.js';
import type { DocumentWrite } from '../documents.js';
import type { Scope } from '../names.js';
import type { RolloutSpec } from '../rollout/spec.js';

/** The documents and schemas that an application should have. Without `application`, they are the defaults of the namespace. */
export interface DesiredScope {
  readonly application?: string | undefined;
  readonly documents: readonly DocumentWrite[];
  /** The JSON Schemas by document name. The name `*` stands for the merged tree. */
  readonly schemas?: Readonly<Record<string, unknown>> | undefined;
}

export interface PlanRequest {
  readonly namespace: string;
  readonly scopes: readonly DesiredScope[];
  /** If true, the plan deletes the documents and schemas that are not among the desired ones. */
  readonly prune?: boolean | undefined;
  /** If true, the plan ignores the applications that `scopes` does not name. */
  readonly partial?: boolean | undefined;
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

export interface OutsideEdit {
  readonly release: number;
  readonly author: string;
  readonly comment: string;
}

/** The subscribers of one application that run the same effective configuration. */
export interface PlannedGroup {
  readonly application: string;
  /** The profiles that set the group apart. Profiles without a document are left out. */
  readonly profiles: readonly string[];
  readonly subscribers: number;
  /** The subscribers that would get the release first, at most 100. The list is empty if no stage gives the group a canary. */
  readonly canaries: readonly string[];
  /** The stage in which the canaries would get the release, counted from 0. */
  readonly stage?: number | undefined;
}

/** What would happen to one scope. */
export interface ScopePlan {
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
  /** The releases that were not applied from a folder, and that caused a present difference. */
  readonly outsideEdits: readonly OutsideEdit[];
  /** The live subscribers that see a changed document. */
  readonly instances: readonly string[];
  /** The groups that the change affects, if it would be released in stages. */
  readonly groups?: readonly PlannedGroup[];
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
