import type { ProblemKind } from '@corral/api';
import type { Audit } from '@corral/primitives';
import { ANONYMOUS, type Requester } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';

/** A request that is refused with one of these problems is recorded even if it is a read. */
const REFUSALS: ReadonlySet<string | undefined> = new Set<ProblemKind>([
  'forbidden',
  'too-many-requests',
  'unauthenticated',
  'unknown-host',
]);

/** A request that has ended. */
export interface AuditedRequest {
  readonly port: 'grpc' | 'http';
  readonly requester: Requester;
  readonly operation: string;
  readonly path: string | undefined;
  readonly isRead: boolean;
  /** The kind of problem that the request was answered with, or `undefined` if it succeeded. */
  readonly problem: string | undefined;
}

/** Records requests in the audit log: all writes, all refused requests, and the other reads if the operator has enabled that. */
export class AuditTrail {
  readonly #audit: Audit | undefined;
  readonly #includesReads: boolean;

  constructor(audit: Audit | undefined, includesReads: boolean) {
    this.#audit = audit;
    this.#includesReads = includesReads;
  }

  get isEnabled(): boolean {
    return this.#audit !== undefined;
  }

  record({ isRead, operation, path, port, problem: error, requester }: AuditedRequest): void {
    if (this.#audit === undefined || (isRead && !this.#includesReads && !REFUSALS.has(error))) return;
    const { address, caller } = requester;
    const principals = caller === ANONYMOUS ? [] : [`token:${caller.name}`];
    const result = error === undefined ? 'success' : 'failure';
    this.#audit({ port, principals, address, operation, path, result, error });
  }
}

/** Formats the subject of a gRPC call as a path, for the audit log. */
export function pathOf(subject: Subject): string | undefined {
  const { kind } = subject;
  const name = Object.entries(subject).find(([key]) => key !== 'kind')?.[1];
  return name === undefined ? undefined : `/${kind}/${name}`;
}
