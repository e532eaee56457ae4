import type { CallOptions } from '@corral/client';
import type { DocumentDiff } from '../diff/documents.js';
import type { DocumentWrite } from '../documents.js';
import type { Scope } from '../names.js';
import type { RolloutSpec } from '../rollout/spec.js';

/** What an application should have. Without `application`: the defaults of the namespace. */
export interface DesiredScope {
  readonly application?: string | undefined;
  readonly documents: readonly DocumentWrite[];
  /** JSON Schemas by document, or `*`. */
  readonly schemas?: Readonly<Record<string, unknown>> | undefined;
}

export interface PlanRequest {
  readonly namespace: string;
  readonly scopes: readonly DesiredScope[];
  /** Delete the documents and schemas that are not among the desired ones. */
  readonly prune?: boolean | undefined;
  /** Leave the applications alone that `scopes` does not name. */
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
  /** Who would get the release first, at most 100. It is empty if no stage gives the group a canary. */
  readonly canaries: readonly string[];
  /** The stage in which they would get it, from 0. */
  readonly stage?: number | undefined;
}

/** What would happen to one scope. */
export interface ScopePlan {
  readonly scope: Scope;
  /** The current release, for `expectedRelease`. */
  readonly release: number;
  /** Releases are valid in this order: a step may begin when those of lower steps have reached all subscribers. */
  readonly step: number;
  /** Secrets are masked. `text` is given only for plain text without secrets. */
  readonly documents: readonly DocumentDiff[];
  readonly schemas: readonly SchemaChange[];
  /** Documents, and schemas as `schema:NAME`, that only `prune` would delete. */
  readonly unmanaged: readonly string[];
  /** Releases that did not come from a folder, and changed what differs now. */
  readonly outsideEdits: readonly OutsideEdit[];
  /** The live subscribers that see a changed document. */
  readonly instances: readonly string[];
  /** The groups that the change affects, if it would be released in stages. */
  readonly groups?: readonly PlannedGroup[];
  /** A release that is being rolled out. The differences are to that one. */
  readonly rollingOut?: number;
  readonly errors: readonly string[];
  /** What makes the release likely to fail although it is valid. Absent if there is nothing. */
  readonly warnings?: readonly string[];
}

export interface NamespacePlan {
  /** Changes with the desired state, and with every release of a scope that the plan depends on. */
  readonly hash: string;
  /** Those with anything to report, by step. */
  readonly scopes: readonly ScopePlan[];
  /** How many scopes are as desired. */
  readonly unchanged: number;
}
