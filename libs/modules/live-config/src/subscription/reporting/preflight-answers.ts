import { type Logger, messageOf } from '@corral/primitives';
import { type HostClock, keepTrying, type RetryPolicy } from '@corral/timing';
import { releaseFor } from '../../records/current-release.js';
import { decodePreflightRequest, type PreflightRequest } from '../../records/preflight-request.js';
import { EMPTY_RECORD } from '../../records/record.js';
import type { InstanceIdentity } from '../../records/rollout-spec.js';
import type { ProfiledScope, Scope } from '../../values/names.js';
import type { ConfigClient } from '../../znodes/client-port.js';
import { readDocuments } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import type { ScopeState, SubscriberState } from '../snapshots/snapshot.js';

export interface PreflightAnswerInputs {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly scope: ProfiledScope;
  readonly identity: InstanceIdentity;
  readonly clock: HostClock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** Decrypts and runs the validators. Rejects if the subscriber would reject this state. */
  readonly validate: (state: SubscriberState) => Promise<unknown>;
  readonly answer: (id: string, error: string | undefined) => void;
}

/** Validates each candidate that a preflight offers, until the signal aborts. Nothing is applied, and no handler is called. */
export async function answerPreflights(inputs: PreflightAnswerInputs): Promise<void> {
  const { client, clock, logger, reader, scope, signal } = inputs;
  const retries: RetryPolicy = {
    timers: clock,
    signal,
    pauseMs: 5000,
    isFinal: () => client.state === 'closed',
    log: (error) => logger('debug', 'failed to answer preflight', { error: messageOf(error) }),
  };
  await keepTrying(retries, async () => {
    for await (const znode of client.watchData(reader.paths(scope).preflight, { signal })) {
      const request = znode && decodePreflightRequest(znode.data);
      if (request === undefined) continue;
      const verdict = inputs.validate(await stateWith(request, inputs));
      inputs.answer(request.id, await verdict.then(() => undefined, messageOf));
    }
  });
}

/** Returns the state that this subscriber would have if the candidate were released. */
export async function stateWith(
  request: PreflightRequest,
  {
    identity,
    reader,
    scope: { namespace, application, profiles },
    signal,
  }: Pick<PreflightAnswerInputs, 'identity' | 'reader' | 'scope' | 'signal'>,
): Promise<SubscriberState> {
  const load = async (scope: Scope, candidate: PreflightRequest['defaults']): Promise<ScopeState> => {
    const { current } = await reader.current(scope, signal);
    const { inline } = current;
    const record = candidate
      ? { ...EMPTY_RECORD, release: candidate.release, documents: candidate.documents }
      : await reader.record(scope, releaseFor(current, identity), inline, signal);
    return {
      release: record.release,
      documents: await readDocuments(reader, scope, record, { inline, signal }, profiles),
    };
  };
  const [defaults, own] = await Promise.all([
    load({ namespace }, request.which === 'defaults' ? request : request.defaults),
    load({ namespace, application }, request.which === 'own' ? request : undefined),
  ]);
  return { defaults, own, isCandidate: false };
}
