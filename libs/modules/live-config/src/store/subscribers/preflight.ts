import type { CallOptions } from '@corral/client';
import { ErrorCode } from '@corral/model';
import type { HostClock } from '@corral/timing';
import type { Draft } from '../../plan/draft.js';
import { type Ack, decodeAck } from '../../records/ack.js';
import { applicationOfAck } from '../../records/paths.js';
import { decodePreflightRequest, encodePreflightRequest } from '../../records/preflight-request.js';
import { listed } from '../../rollout/rollout-evidence.js';
import type { DocumentChange } from '../../values/documents.js';
import type { Scope } from '../../values/names.js';
import { type ConfigClient, ensureScope, hasCode, isConnectionLost, withSignal } from '../../znodes/client-port.js';
import { writeContents } from '../../znodes/content-writer.js';
import { readAcks } from '../../znodes/read-acks.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import type { Subscribers } from './subscribers.js';

const POLL_MS = 100;
const TIMEOUT_MS = 5000;
/** The ensemble records no closed connection, so a process that has exited shows only when its session ends. By default that takes up to 12 s. */
const SESSION_END_MS = 13_000;

export interface PreflightOptions extends Pick<CallOptions, 'signal'> {
  /** The timeout for answers. Default: 5 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Changes of the namespace's defaults that go with those of the application. Instances validate both together. Schemas are then not
   * checked, since each release alone may be invalid: `plan` checks them.
   */
  readonly defaults?: readonly DocumentChange[] | undefined;
}

/** An instance that was asked. */
export interface PreflightInstance {
  readonly application: string;
  readonly instanceId: string;
}

/** Whether the running instances would accept a release. Each instance is in exactly one list. */
export interface PreflightReport {
  readonly summary: string;
  readonly accepted: readonly PreflightInstance[];
  readonly rejected: readonly (PreflightInstance & { readonly error: string })[];
  /** Instances that did not or cannot answer. */
  readonly unknown: readonly (PreflightInstance & { readonly reason: string })[];
}

export interface PreflightOutcome {
  readonly report: PreflightReport;
  /** The applications that have replicas which were asked, are still present and have not hung up, but none that has answered. */
  readonly silentApplications: readonly string[];
}

export interface Patience extends Pick<PreflightOptions, 'timeoutMs'> {
  /** Whether to wait longer for a silent application whose replicas have sessions, because its silence would refuse the release. */
  readonly awaitsSessions?: boolean;
  /** Whether a release follows. The question is then withdrawn beside that release, so that its write does not delay it. */
  readonly precedesRelease?: boolean;
}

/** A release that was checked but not made. */
export interface PreflightSubject {
  readonly scope: Scope;
  readonly release: number;
  readonly draft: Draft;
  /** The candidate of the namespace's defaults that goes with this one, if the defaults change too. */
  readonly defaults?: PreflightSubject | undefined;
}

/**
 * Asks running instances to validate a candidate. The question is an ephemeral znode of each application, so preflights of one
 * application take turns. The answers come in the acknowledgements, which subscribers may write anyway.
 */
export class Preflight {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: HostClock;
  readonly #subscribers: Subscribers;

  constructor(client: ConfigClient, reader: ScopeReader, clock: HostClock, subscribers: Subscribers) {
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
    this.#subscribers = subscribers;
  }

  /** An instance whose validation is partial is asked too, because its rejection counts, as when a template cannot take a value. */
  async ask(candidate: PreflightSubject, patience: Patience, signal?: AbortSignal): Promise<PreflightOutcome> {
    const { awaitsSessions = false, precedesRelease = false, timeoutMs = TIMEOUT_MS } = patience;
    const { scope, release, draft } = candidate;
    const defaults = candidate.defaults && {
      release: candidate.defaults.release,
      documents: candidate.defaults.draft.documents,
    };
    const id = this.#client.lifetime.host.newId();
    const which = scope.application === undefined ? 'defaults' : 'own';
    const request = encodePreflightRequest({ id, which, release, documents: draft.documents, defaults });
    const acks = await this.#subscribers.acks(scope, signal);
    const pending = new Set([...acks].flatMap(([path, { details }]) => (details === undefined ? [] : [path])));
    if (pending.size > 0) {
      // The contents are stored so that the instances can read them. No release refers to them, so the collector removes them later.
      for (const one of [candidate, candidate.defaults].filter((each) => each !== undefined)) {
        await ensureScope(this.#client, this.#reader.paths(one.scope), signal);
        await writeContents(this.#client, this.#reader.paths(one.scope), one.draft.contents, signal);
      }
    }
    const questionOf = (ack: string): string =>
      this.#reader.paths({ ...scope, application: applicationOfAck(ack) }).preflight;
    const posted = new Set<string>();
    const startedAtMs = this.#clock.nowMs();
    const isWorthWaiting = (): boolean => {
      const waitedMs = this.#clock.nowMs() - startedAtMs;
      if (waitedMs < timeoutMs) return true;
      const hasSession = (path: string): boolean => acks.get(path)!.hosting === undefined;
      return awaitsSessions && waitedMs < SESSION_END_MS && findUnvalidated(pending, acks, id).some(hasSession);
    };
    try {
      while (pending.size > 0 && isWorthWaiting()) {
        const questions = [...new Set([...pending].map(questionOf))].filter((path) => !posted.has(path));
        for (const path of questions) if (await this.#post(path, request, signal)) posted.add(path);
        await this.#awaitAnswer([...pending].at(-1)!, id, signal);
        signal?.throwIfAborted();
        const read = await readAcks(this.#client, [...pending], signal);
        for (const path of [...pending]) {
          const ack = read.get(path);
          if (ack !== undefined) acks.set(path, ack);
          if (ack === undefined || ack.details?.preflight?.id === id) pending.delete(path);
        }
      }
    } finally {
      const withdrawn = Promise.all([...posted].map((path) => this.#withdraw(path, request)));
      if (!precedesRelease) await withdrawn;
    }
    const report = reportOf(await this.#masked(acks, candidate, signal), id, (ack) => posted.has(questionOf(ack)));
    return { report, silentApplications: [...new Set(findUnvalidated(pending, acks, id).map(applicationOfAck))] };
  }

  /** Waits for one subscriber, but not beyond the next poll. Every release is delayed by this wait, so it ends as early as it can. */
  async #awaitAnswer(path: string, id: string, signal: AbortSignal | undefined): Promise<void> {
    const poll = new AbortController();
    const cancel = this.#clock.after(POLL_MS, () => poll.abort());
    try {
      for await (const znode of this.#client.watchData(path, { signal: poll.signal }))
        if (znode === undefined || decodeAck('', znode.data).details?.preflight?.id === id) return;
    } catch (error) {
      if (!poll.signal.aborted && signal?.aborted !== true) throw error;
    } finally {
      cancel();
    }
  }

  async #masked(
    acks: ReadonlyMap<string, Ack>,
    candidate: PreflightSubject,
    signal: AbortSignal | undefined,
  ): Promise<Map<string, Ack>> {
    const candidates = [candidate, candidate.defaults].flatMap((each) =>
      each ? { scope: each.scope, documents: each.draft.documents } : [],
    );
    const masked = new Map(acks);
    for (const [path, ack] of acks) {
      const answer = ack.details?.preflight;
      if (typeof answer?.error !== 'string') continue;
      const scope = { ...candidate.scope, application: applicationOfAck(path) };
      const error = await this.#subscribers.masker.mask(answer.error, { scope, releases: [ack], candidates }, signal);
      masked.set(path, { ...ack, details: { preflight: { ...answer, error } } });
    }
    return masked;
  }

  /** Publishes the question for one application. Returns false while another preflight has its turn. */
  async #post(path: string, request: Buffer, signal: AbortSignal | undefined): Promise<boolean> {
    try {
      // The create gets no signal, because an abandoned create may still be done, and would block other preflights for the whole session.
      await this.#client.create(path, request, { mode: 'ephemeral' });
      return true;
    } catch (error) {
      if (!hasCode(error, ErrorCode.nodeExists) && !isConnectionLost(error)) throw error;
    }
    const there = await this.#client.getOrUndefined(path, withSignal(signal));
    // A persistent question was created by hand, and is deleted because it would never end with a session. A damaged one is
    // deleted because its author no longer recognizes it.
    if (there !== undefined && (there.stat.ephemeralOwner === 0n || decodePreflightRequest(there.data) === undefined))
      await this.#withdraw(path, there.data);
    return there?.data.equals(request) === true;
  }

  async #withdraw(path: string, request: Buffer): Promise<void> {
    for (;;) {
      try {
        const there = await this.#client.getOrUndefined(path);
        if (there?.data.equals(request) === true) await this.#client.delete(path);
        return;
      } catch (error) {
        // Only a lost connection is retried. After any other error the question is gone, or will end with the session.
        if (!hasCode(error, ErrorCode.connectionLoss) || this.#client.state === 'closed') return;
      }
    }
  }
}

/** Returns the silent replicas of the applications in which none has answered. A process that has hung up is no running replica. */
function findUnvalidated(pending: ReadonlySet<string>, acks: ReadonlyMap<string, Ack>, id: string): string[] {
  const answered = [...acks].filter(([, { details }]) => details?.preflight?.id === id);
  const validated = new Set(answered.map(([path]) => applicationOfAck(path)));
  return [...pending].filter(
    (path) => !validated.has(applicationOfAck(path)) && acks.get(path)!.hosting?.hungUpFor !== id,
  );
}

function reportOf(acks: ReadonlyMap<string, Ack>, id: string, wasAsked: (path: string) => boolean): PreflightReport {
  const accepted: PreflightInstance[] = [];
  const rejected: PreflightReport['rejected'][number][] = [];
  const unknown: PreflightReport['unknown'][number][] = [];
  // One replica that is stuck on an earlier release must not keep a change, such as an emergency, from the others.
  const isStuck = ({ details, failed }: Ack): boolean =>
    failed !== undefined && failed.error === details?.preflight?.error;
  const reachesOthers = ![...acks.values()].every(isStuck);
  for (const [path, ack] of acks) {
    const { details, instanceId } = ack;
    const instance = { application: applicationOfAck(path), instanceId };
    const answer = details?.preflight;
    if (details === undefined) {
      unknown.push({ ...instance, reason: 'its client does not answer preflights' });
    } else if (answer?.id !== id && ack.hosting?.hungUpFor === id) {
      unknown.push({ ...instance, reason: 'its connection has ended' });
    } else if (answer?.id !== id) {
      unknown.push({ ...instance, reason: wasAsked(path) ? 'did not answer' : 'another preflight was running' });
    } else if (answer.error === undefined && details.abilities?.validates === false) {
      unknown.push({
        ...instance,
        reason: 'its program sees a value only when it runs it; give "corral run" --validate',
      });
    } else if (answer.error === undefined) accepted.push(instance);
    else if (reachesOthers && isStuck(ack))
      unknown.push({ ...instance, reason: 'rejects the current release for the same reason' });
    else rejected.push({ ...instance, error: answer.error });
  }
  const parts = [
    acks.size === 0 ? 'no instance is running' : `${accepted.length} of ${acks.size} instances would accept it`,
    ...(rejected.length === 0 ? [] : [listed(rejected.map((one) => `${one.instanceId} would reject ${one.error}`))]),
    ...(unknown.length === 0 ? [] : [`unknown: ${listed(unknown.map(({ instanceId }) => instanceId))}`]),
  ];
  return { summary: parts.join('; '), accepted, rejected, unknown };
}
