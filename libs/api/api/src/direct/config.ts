import {
  ConfigStore,
  type ConfigStoreOptions,
  type DocumentChange,
  type NamespacePolicy,
  type ReleaseRequest,
  type RolloutSpec,
  type Scope,
} from '@corral/live-config';
import {
  CALLER,
  choicesUnder,
  documentId,
  judgingOf,
  mergeOptionsOf,
  trafficTargetValidators,
  utcText,
  valueAt,
} from '@corral/live-config/internal';
import type { Registry } from '@corral/registry';
import { inBatches } from '@corral/timing';
import { configProblem } from '../contract/config/config-problem.js';
import { CONFIG, type ConfigApi, type ConfigOperations } from '../contract/config/config.js';
import type { DocumentOperations } from '../contract/config/documents.js';
import type { KeyOperations } from '../contract/config/keys.js';
import type { NamespaceOperations } from '../contract/config/namespaces.js';
import type {
  ChangeDto,
  CheckReleaseDto,
  ReleaseChangeDto,
  ReleaseNoteDto,
} from '../contract/config/release-inputs.js';
import type { ReleaseOperations } from '../contract/config/releases.js';
import type { SubscriberList } from '../contract/config/responses.js';
import type { RolloutOperations } from '../contract/config/rollouts.js';
import type { ScheduleOperations } from '../contract/config/schedule.js';
import { applicationOf, DEFAULTS } from '../contract/config/scope.js';
import { invalidField, ProblemError } from '../contract/problem.js';
import { type Actor, type DirectCall, DirectCalls, type DirectParts, type Implementation } from './calls.js';
import { explainKey } from './explain-key.js';
import { listScopes, readContents, readScopeContents } from './scope-lists.js';
import { canaryFinder } from './subscriber-processes.js';

type ScopeFilter = (scope: Scope) => boolean;

/** Writes an action that the release history does not show to the journal, and returns `result`. */
type Recorder = <T>(scope: Scope, call: DirectCall, text: string, result: T) => T;

/** `mayRead` limits the operations that span namespaces. */
export function configOperations(
  { journal }: Pick<DirectParts, 'journal'>,
  store: ConfigStore,
  mayRead: ScopeFilter = () => true,
): Implementation<ConfigOperations> {
  const recorded: Recorder = ({ namespace, application = DEFAULTS }, { actor }, text, result) => {
    journal.record({ kind: 'application', name: `${namespace}/${application}`, text }, actor.name);
    return result;
  };
  return {
    ...documents(store, recorded, mayRead),
    ...releases(store, recorded),
    ...schedule(store, recorded),
    ...rollouts(store, recorded, mayRead),
    ...keys(store, recorded, mayRead),
    ...namespaces(store, recorded, mayRead),
  };
}

export function directConfig(
  parts: DirectParts,
  actor: Actor,
  registry: Registry,
  options: Pick<ConfigStoreOptions, 'keys' | 'logger'>,
): Omit<ConfigApi, 'subscribe'> {
  const store = new ConfigStore(parts.client, {
    ...options,
    applicationValidators: trafficTargetValidators(registry),
    findProcesses: canaryFinder(parts.client, registry),
  });
  const calls = new DirectCalls(parts.client, actor, configProblem);
  return {
    ...calls.operations(CONFIG, configOperations(parts, store)),
    effective: (request, call) =>
      calls.run('getEffectiveConfig', call, (signal) =>
        store.effective(scopeOf(request), { profiles: request.profiles, signal }),
      ),
  };
}

const documents = (
  store: ConfigStore,
  recorded: Recorder,
  mayRead: ScopeFilter,
): Implementation<DocumentOperations> => ({
  namespaces: async (_request, { signal }) => ({ namespaces: await store.listNamespaces({ signal }) }),
  applications: async ({ namespace, withRemoved }, { signal }) => ({
    applications: await store.listApplications(namespace, { withRemoved, signal }),
  }),
  scopes: (_request, { signal }) => listScopes(store, mayRead, { signal }),
  contents: ({ after, namespace }, { signal }) => readContents(store, namespace, after, { signal }),
  scopeContents: async (scope, { signal }) => {
    const [contents, { environmentKeys = [] }] = await Promise.all([
      readScopeContents(store, scope, { signal }),
      store.policy(scope.namespace, { signal }),
    ]);
    return { ...contents, environmentKeys };
  },
  documents: async ({ release, ...scope }, { signal }) => ({
    documents: await store.listDocuments(scope, { release, signal }),
  }),
  document: ({ name, profile, release, ...scope }, { signal }) =>
    store.getDocument(scope, { name, profile }, { release, signal }),
  revealValue: async ({ path, profiles, ...scope }, call) => {
    const { values } = await store.effective(applicationOf(scope), { profiles, decrypt: true, signal: call.signal });
    const value = valueAt(values, path);
    if (value === undefined) throw new ProblemError('not-found', `there is no value at ${path}`);
    return recorded(scope, call, `revealed ${path}`, { value });
  },
  revealDocument: async ({ name, profile, release, ...scope }, call) => {
    const document = await store.getDocument(
      scope,
      { name, profile },
      { release, decrypt: 'marked', signal: call.signal },
    );
    return recorded(scope, call, `revealed document ${documentId({ name, profile })}`, document);
  },
  encryptDocument: ({ content, format, name, profile, ...scope }) =>
    store.encryptDocument(scope, { name, profile, format, content }),
  reencrypt: async (request, call) =>
    (await store.needsReencryption(scopeOf(request), { signal: call.signal }))
      ? store.reencrypt(scopeOf(request), noteOf(request, call))
      : {},
  schema: async ({ name, ...scope }, { signal }) => (await store.getSchema(scope, name, { signal })) as boolean,
  setSchema: (request, call) => store.setSchema(scopeOf(request), request.name, request.schema, noteOf(request, call)),
  removeSchema: ({ name, ...scope }, call) => store.setSchema(scope, name, undefined, noteOf({}, call)),
});

const keys = (store: ConfigStore, recorded: Recorder, mayRead: ScopeFilter): Implementation<KeyOperations> => ({
  keys: ({ profiles, ...scope }, { signal }) => store.keys.list(scope, { profiles, signal }),
  compareKeys: ({ profiles, source, ...scope }, { signal }) => store.keys.compare(scope, source, { profiles, signal }),
  explainKey: (request, { signal }) => explainKey(store, request, { signal }),
  revealKey: async ({ key, profiles, ...scope }, call) =>
    recorded(scope, call, `revealed ${key}`, {
      text: await store.keys.reveal(scope, key, { profiles, signal: call.signal }),
    }),
  searchKeys: async ({ namespace, text }, { signal }) => {
    const isWanted: ScopeFilter = (scope) => scope.namespace === (namespace ?? scope.namespace) && mayRead(scope);
    return store.keys.search(text, (await store.listScopes({ signal })).filter(isWanted), { signal });
  },
});

const releases = (store: ConfigStore, recorded: Recorder): Implementation<ReleaseOperations> => ({
  publish: async ({ emergency, source, wait, ...request }, call) => {
    const result = await store.publish(
      { ...requestOf(request, call), emergency, source },
      { wait, signal: call.signal },
    );
    if (emergency === undefined || result.isUnchanged === true) return result;
    return recorded(scopeOf(request), call, `forced release ${result.release.release} in an emergency`, result);
  },
  check: (request, { signal }) => store.check(contentOf(request), { signal }),
  planRelease: ({ changes, edits, emergency, file, revert, rollback, rollout, strategy, ...request }, { signal }) => {
    const content = { ...contentOf({ ...request, changes: [] }), changes: changes?.map(changeOf) };
    return store.planRelease(
      {
        ...content,
        ...mergeOptionsOf(request),
        edits,
        emergency,
        file,
        revert,
        rollback,
        rollout: rollout as RolloutSpec,
        strategy,
      },
      { signal },
    );
  },
  releaseChoices: async ({ namespace }, { signal }) => choicesUnder(await store.policy(namespace, { signal })),
  preflight: ({ defaults, source, timeoutMs, ...request }, { signal }) =>
    store.preflight(
      { ...contentOf(request), ...mergeOptionsOf(request), source },
      { defaults: defaults?.map(changeOf), timeoutMs, signal },
    ),
  history: async ({ before, limit, ...scope }, { signal }) => ({
    releases: await store.history(scope, { before, limit, signal }),
  }),
  release: ({ release, ...scope }, { signal }) => store.release(scope, release, { signal }),
  acknowledgement: ({ release, ...scope }, { signal }) => store.acknowledgement(scope, release, { signal }),
  diff: ({ from, to, ...scope }, { signal }) => store.diff(scope, from, to, { signal }),
  rollback: ({ force, release, rollout, strategy, wait, withSchemas, withSecrets, ...request }, call) =>
    store.rollback(scopeOf(request), release, {
      ...noteOf(request, call),
      rollout: rollout as RolloutSpec,
      strategy,
      ...judgingOf(request),
      force,
      wait,
      withSchemas,
      withSecrets,
    }),
  emergencyRollback: async ({ author, force, reason, release, wait, withSecrets, ...scope }, call) => {
    const options = { author: call.actor.authorOf(author), force, signal: call.signal, wait, withSecrets };
    const result = await store.emergencyRollback(scope, release, reason, options);
    return recorded(scope, call, `made an emergency rollback to release ${release}`, result);
  },
  remove: (request, call) => store.remove(scopeOf(request), { ...noteOf(request, call), force: request.force }),
});

const schedule = (store: ConfigStore, recorded: Recorder): Implementation<ScheduleOperations> => ({
  schedule: async ({ atMs, ...request }, call) => {
    const change = await store.schedule.add(requestOf(request, call), atMs, { signal: call.signal });
    return recorded(scopeOf(request), call, `scheduled the change ${change.id} for ${utcText(atMs)}`, change);
  },
  scheduledChanges: async (scope, { signal }) => ({ changes: await store.schedule.list(scope, { signal }) }),
  cancelScheduled: async ({ id, ...scope }, call) => {
    const change = await store.schedule.cancel(scope, id, { ...onBehalfOf(call), by: call.actor.authorOf(undefined) });
    return recorded(scope, call, `cancelled the scheduled change ${id}`, change);
  },
});

async function listSubscribers(store: ConfigStore, scope: Scope, { signal }: DirectCall): Promise<SubscriberList> {
  const [{ release, rollout }, all, ended] = await Promise.all([
    store.status(scope, { signal }),
    store.subscribers(scope, { signal }),
    store.endedSubscribers(scope, { signal }),
  ]);
  const own = scope.application === undefined ? 'defaultsRelease' : 'release';
  const expected = new Set([release, rollout?.release]);
  return { release, subscribers: all.map((one) => ({ ...one, lags: !expected.has(one[own]) })), ended };
}

const rollouts = (store: ConfigStore, recorded: Recorder, mayRead: ScopeFilter): Implementation<RolloutOperations> => ({
  rollouts: async (_request, { signal }) => ({ rollouts: await store.rollouts({ signal }) }),
  status: async (scope, { signal }) => {
    const status = await store.status(scope, { signal });
    const { lastRelease, release } = status;
    return mayRead(scope) ? status : { scope: status.scope, release, lastRelease };
  },
  subscribers: (scope, call) => listSubscribers(store, scope, call),
  removeSubscriber: async ({ name, ...scope }, call) => {
    await store.removeSubscriber(scope, name, { signal: call.signal });
    return recorded(scope, call, `removed the subscriber ${name}`, listSubscribers(store, scope, call));
  },
  promote: ({ release, stage, ...scope }, { signal }) => store.promote(scope, { release, stage, signal }),
  abort: ({ reason, ...scope }, { signal }) => store.abort(scope, reason, { signal }),
});

const namespaces = (
  store: ConfigStore,
  recorded: Recorder,
  mayRead: ScopeFilter,
): Implementation<NamespaceOperations> => ({
  plan: async (request, { signal }) => {
    const scopes = request.scopes.map(({ documents: desired, ...scope }, i) => ({
      ...scope,
      documents: desired.map(changeOf).map((change) => {
        if (change.delete === true) throw invalidField(`scopes[${i}].documents`, 'must not delete; use prune');
        return change;
      }),
    }));
    return store.plan({ ...request, scopes, rollout: request.rollout as RolloutSpec }, { signal });
  },
  planReleases: async ({ namespace, releases: all }, { signal }) => ({
    outcomes: await inBatches(all, async (release) => {
      try {
        return { plan: await store.planRelease(contentOf({ ...release, namespace }), { signal }) };
      } catch (error) {
        const problem = configProblem(error);
        if (problem === undefined) throw error;
        return { refusal: { kind: problem.kind, detail: problem.detail } };
      }
    }),
  }),
  policy: ({ namespace }, { signal }) => store.policy(namespace, { signal }),
  setPolicy: async ({ namespace, ...wanted }, call) => {
    const policy = await store.setPolicy(namespace, wanted, { signal: call.signal });
    return recorded({ namespace }, call, policyInWords(policy), policy);
  },
  changePolicy: async ({ namespace, rules }, call) => {
    const policy = await store.changePolicy(namespace, rules, { signal: call.signal });
    return recorded({ namespace }, call, policyInWords(policy), policy);
  },
  approvals: async ({ namespace }, { signal }) => ({ approvals: await store.approvals.list(namespace, { signal }) }),
  pendingApprovals: async (_request, { signal }) => ({
    approvals: (await store.approvals.pending(undefined, { signal })).filter(({ scope }) => mayRead(scope)),
  }),
  approval: ({ id, namespace }, call) => store.approvals.get(namespace, id, onBehalfOf(call)),
  approve: async ({ id, namespace }, call) =>
    recorded({ namespace }, call, `approved ${id}`, await store.approvals.approve(namespace, id, onBehalfOf(call))),
  reject: async ({ id, namespace, reason }, call) =>
    recorded(
      { namespace },
      call,
      `rejected ${id}`,
      await store.approvals.reject(namespace, id, reason, onBehalfOf(call)),
    ),
});

const policyInWords = ({
  emergencyRequiresAdmin,
  requireApproval,
  requiredStrategy = 'none',
}: NamespacePolicy): string =>
  `set the policy: approval ${requireApproval ? 'required' : 'off'}, required strategy ${requiredStrategy}${emergencyRequiresAdmin === true ? ', emergency releases for admins only' : ''}`;

const scopeOf = ({ namespace, application }: Scope): Scope => ({ namespace, application });

function changeOf({ profile, name, format, content, encrypted, delete: isDeleted }: ChangeDto): DocumentChange {
  const key = profile === undefined ? { name } : { profile, name };
  if (isDeleted === true || format === undefined || content === undefined) return { ...key, delete: true };
  return { ...key, format, content, encrypted };
}

function contentOf({ changes, force, schemas = {}, ...scope }: Scope & CheckReleaseDto): ReleaseRequest {
  const bound = Object.entries(schemas).map(([name, schema]) => [name, schema ?? undefined] as const);
  return { scope: scopeOf(scope), changes: changes.map(changeOf), force, schemas: Object.fromEntries(bound) };
}

function requestOf(
  { edits, file, forMs, promotedFrom, revert, rollout, strategy, ...request }: ReleaseChangeDto & Scope,
  call: DirectCall,
): ReleaseRequest {
  const { signal: _signal, ...note } = noteOf(request, call);
  const staging = { ...judgingOf(request), rollout: rollout as RolloutSpec, strategy };
  const origin = { ...mergeOptionsOf(request), edits, file, promotedFrom, revert };
  return { ...contentOf(request), ...note, ...staging, ...origin, forMs };
}

function noteOf(
  { author, comment, expectedRelease, fence }: ReleaseNoteDto,
  call: DirectCall,
): ReleaseNoteDto & Pick<DirectCall, 'signal'> {
  return { author: call.actor.authorOf(author), comment, expectedRelease, fence, ...onBehalfOf(call) };
}

/** Passes on the identity of the caller. Otherwise a proposal or an approval through a platform would count as the platform's own. */
export function onBehalfOf({ actor, signal }: DirectCall): Pick<DirectCall, 'signal'> {
  return { signal, ...(actor.identity !== undefined && { [CALLER]: actor.identity }) };
}
