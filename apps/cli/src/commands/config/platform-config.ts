import {
  ApprovalRequiredError,
  type ApprovalDetails,
  ConflictError,
  type EffectiveConfig,
  type NamespacePlan,
  LiveConfigError,
  NotFoundError,
  type PublishOptions,
  type ReleaseRequest,
  type Scope,
} from '@corral/live-config';
import { checkProfiledScope, checkScope, checkWait, levelsOf, mergeLevels } from '@corral/live-config/internal';
import type { PlatformClient, Schemas } from '@corral/platform-client';
import { isProblem } from '../../platform/problems.js';
import { localAuthor } from '../../platform/with-either.js';
import type { ConfigPort } from './config-port.js';
import { readRelease } from './read-release.js';

const NAMESPACE = '/v1/config/namespaces/{namespace}';
const SCOPE = `${NAMESPACE}/applications/{application}` as const;
const PLAN_MS_MAX = 60_000;

/** The platform rejected a document or a release. */
class RejectedError extends LiveConfigError {
  override readonly name = 'RejectedError';
}

/** The configuration through a platform. It fails with the errors of `ConfigStore`, which the commands tell apart. */
export function platformConfig(platform: PlatformClient, acceptsStale = false): ConfigPort {
  const request: Request = (method, path, input) => platform.request(method, path, input).catch(rethrow);
  const port: ConfigPort = {
    ...listsOf(request),
    ...readsOf(request),
    ...writesOf(request),
    ...deliveryOf(request),
    // The platform's own merge decrypts secrets, which the command must not print.
    effective: async (target, options = {}) => {
      const { application, namespace, profiles } = checkProfiledScope(target, options.profiles);
      if (acceptsStale) {
        // Without the ensemble, a platform serves its own merge, but no stored documents.
        const input = { ...at({ namespace, application }), query: { profiles, secrets: 'masked' } } as const;
        const known = await request('get', `${SCOPE}/effective`, input);
        if (platform.hasAcceptedStale) return effectiveOf(known);
      }
      const defaults = await readRelease(port, { namespace }, profiles);
      const own = await readRelease(port, { namespace, application }, profiles);
      const merged = mergeLevels([levelsOf(defaults.documents), levelsOf(own.documents)], profiles);
      return { release: own.release, defaultsRelease: defaults.release, ...merged };
    },
  };
  return port;
}

type Request = PlatformClient['request'];

function effectiveOf({
  defaultsRelease,
  documents,
  release,
  values,
}: Schemas['EffectiveConfiguration']): EffectiveConfig {
  const byName = new Map(documents.map((document) => [document.name, document]));
  return { release, defaultsRelease, values, documents: byName } as EffectiveConfig;
}

const listsOf = (request: Request) => {
  const listApplications: ConfigPort['listApplications'] = async (namespace, { withRemoved } = {}) => {
    const input = { path: { namespace }, query: { withRemoved } };
    return [...(await request('get', '/v1/config/namespaces/{namespace}/applications', input)).applications];
  };
  const listScopes: ConfigPort['listScopes'] = async () => {
    const scopes: Scope[] = [];
    for (const namespace of (await request('get', '/v1/config/namespaces', {})).namespaces) {
      const applications = await listApplications(namespace, { withRemoved: true });
      scopes.push({ namespace }, ...applications.map((application) => ({ namespace, application })));
    }
    return scopes;
  };
  return { listApplications, listScopes };
};

const readsOf = (request: Request) =>
  ({
    status: (scope) => request('get', `${SCOPE}/status`, at(scope)),
    listDocuments: async (scope, { release } = {}) =>
      release === 0 ? [] : (await request('get', `${SCOPE}/documents`, { ...at(scope), query: { release } })).documents,
    getDocument: (scope, { name, profile }, { decrypt, release } = {}) =>
      decrypt === 'marked'
        ? request('post', `${SCOPE}/documents/{name}/reveal`, {
            ...at(scope, { name }),
            body: { profile, release },
            idempotent: true,
          })
        : request('get', `${SCOPE}/documents/{name}`, { ...at(scope, { name }), query: { profile, release } }),
    getSchema: (scope, name) => request('get', `${SCOPE}/schemas/{name}`, atSchema(scope, name)),
    history: async (scope, { before, limit } = {}) => [
      ...(await request('get', `${SCOPE}/releases`, { ...at(scope), query: { before, limit } })).releases,
    ],
    release: (scope, release) => request('get', `${SCOPE}/releases/{release}`, at(scope, { release })),
    acknowledgement: (scope, release) =>
      request('get', `${SCOPE}/releases/{release}/acknowledgement`, at(scope, { release })),
    diff: (scope, from, to) =>
      request('get', `${SCOPE}/diff`, { ...at(scope), query: { from, to } }) as ReturnType<ConfigPort['diff']>,
    subscribers: async (scope) =>
      (await request('get', `${SCOPE}/subscribers`, at(scope))).subscribers.map(({ lags: _, ...one }) => one),
  }) satisfies Partial<ConfigPort>;

const writesOf = (request: Request) =>
  ({
    publish: ({ scope, schemas, ...release }, options = {}) => {
      const { wait, waitMs } = waiting(options);
      const body = { author: localAuthor(), ...release, schemas: schemasOf(schemas), wait };
      return request('post', `${SCOPE}/releases`, { ...at(scope), body, waitMs });
    },
    check: ({ changes, schemas, scope }) =>
      request('post', `${SCOPE}/check`, {
        ...at(scope),
        body: { changes, schemas: schemasOf(schemas) },
        idempotent: true,
      }),
    preflight: ({ changes, schemas, scope }, { defaults, timeoutMs = 5000 } = {}) =>
      request('post', `${SCOPE}/preflight`, {
        ...at(scope),
        body: { changes, schemas: schemasOf(schemas), defaults, timeoutMs },
        waitMs: timeoutMs,
        idempotent: true,
      }),
    rollback: (scope, release, { signal: _, ...options } = {}) => {
      const { wait, waitMs } = waiting(options);
      const body = { author: localAuthor(), ...options, wait };
      return request('post', `${SCOPE}/releases/{release}/rollback`, { ...at(scope, { release }), body, waitMs });
    },
    remove: (scope, { comment, expectedRelease, force } = {}) =>
      request('delete', SCOPE, { ...at(scope), query: { author: localAuthor(), comment, expectedRelease, force } }),
    setSchema: (scope, name, schema, { comment = `schema of ${name}`, expectedRelease } = {}) => {
      const schemas = schemasOf({ [name]: schema });
      const body = { author: localAuthor(), comment, expectedRelease, changes: [], schemas };
      return request('post', `${SCOPE}/releases`, { ...at(scope), body });
    },
    promote: (scope, { release, stage } = {}) =>
      request('post', `${SCOPE}/rollout/promote`, { ...at(scope), body: { release, stage } }),
    abort: (scope, reason) => request('post', `${SCOPE}/rollout/abort`, { ...at(scope), body: { reason } }),
  }) satisfies Partial<ConfigPort>;

const deliveryOf = (request: Request) =>
  ({
    plan: ({ namespace, ...body }) =>
      request('post', `${NAMESPACE}/plan`, {
        path: { namespace },
        body,
        idempotent: true,
        waitMs: PLAN_MS_MAX,
      }) as Promise<NamespacePlan>,
    policy: (namespace) => request('get', `${NAMESPACE}/policy`, { path: { namespace } }),
    setPolicy: (namespace, { requireApproval = false, ...policy }) =>
      request('put', `${NAMESPACE}/policy`, {
        path: { namespace },
        body: { ...policy, requireApproval },
        idempotent: true,
      }),
    emergencyRollback: (scope, release, reason, options = {}) => {
      const { wait, waitMs } = waiting(options);
      const body = { author: localAuthor(), reason, wait };
      return request('post', `${SCOPE}/releases/{release}/emergency-rollback`, {
        ...at(scope, { release }),
        body,
        waitMs,
      });
    },
    approvals: {
      list: async (namespace) => [
        ...(await request('get', `${NAMESPACE}/approvals`, { path: { namespace } })).approvals,
      ],
      get: (namespace, id) =>
        request('get', `${NAMESPACE}/approvals/{id}`, { path: { namespace, id } }) as Promise<ApprovalDetails>,
      approve: (namespace, id) => request('post', `${NAMESPACE}/approvals/{id}/approve`, { path: { namespace, id } }),
      reject: (namespace, id, reason) =>
        request('post', `${NAMESPACE}/approvals/{id}/reject`, { path: { namespace, id }, body: { reason } }),
    },
  }) satisfies Partial<ConfigPort>;

/** The path parameters of a scope, and further ones. */
function at<More extends object = object>(scope: Scope | string, more?: More) {
  const { namespace, application = '_defaults' } = checkScope(scope);
  return { path: { namespace, application, ...(more as More) } };
}

const atSchema = (scope: Scope | string, name: string) => at(scope, { name: name === '*' ? '_merged' : name });

function waiting(options: PublishOptions) {
  const wait = options.wait && checkWait(options.wait);
  return { wait, waitMs: wait?.timeoutMs };
}

/** JSON has no `undefined`, so `null` removes a schema. Sending none keeps the release within the writer role. */
function schemasOf(schemas: ReleaseRequest['schemas'] = {}): Record<string, unknown> | undefined {
  const entries = Object.entries(schemas).map(([name, schema]) => [name, schema ?? null] as const);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function rethrow(error: unknown): never {
  if (isProblem(error, 'not-found') && !error.message.includes('/docs lists')) {
    throw Object.assign(new NotFoundError(''), { message: error.message });
  }
  if (isProblem(error, 'approval-required')) {
    throw Object.assign(new ApprovalRequiredError(error.problem.approval!, ''), { message: error.message });
  }
  if (isProblem(error, 'conflict')) {
    const { currentRelease = 0, documents } = error.problem;
    throw Object.assign(new ConflictError(currentRelease, documents), { message: error.message });
  }
  const isRejected = isProblem(error, 'invalid-input', 'key-missing', 'not-valid-configuration', 'too-large');
  throw isRejected ? new RejectedError(error.message, { cause: error }) : error;
}
