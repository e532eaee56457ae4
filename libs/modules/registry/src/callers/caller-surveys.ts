import { type CallOptions, type Client, NoAuthError } from '@corral/client';
import { noneIfMissing, Survey } from '@corral/client/internal';
import { formatSessionId, isLanesService } from '@corral/primitives';
import { pause, unlessAborted } from '@corral/timing';
import type { Layout } from '../layout.js';
import { ownServiceIn, readPresent } from './announcements.js';
import { CALLERS_MAX, encodeAnswer, isAwaited } from './answers.js';
import type { CallEdge, CallGraph, DrainReport, ServiceCaller, ServiceCallers } from './caller.js';
import type { LocalCallers } from './local-callers.js';
import { callerIn, drainReportOf, type Tally, tally } from './tally.js';
import type { CallerUsage } from './usage.js';

/** How long one survey waits for callers that are silent or have not confirmed. */
const SURVEY_MS = 1000;
const POLL_MS_MIN = 2;

type Call = Pick<CallOptions, 'signal'>;

/** Asks the callers on all members and platforms. Questions and answers pass through the members' memory, not the log. */
export class CallerSurveys {
  constructor(
    private readonly client: Client,
    private readonly layout: Layout,
    private readonly local: LocalCallers,
    /** The standing reasons why there may be callers that no survey finds. */
    private readonly gaps: readonly string[],
  ) {}

  async list(service: string, revisionNow: () => string, call: Call): Promise<ServiceCallers> {
    const { gaps, omitted, rows } = await this.#ask(service, [], call);
    const revision = revisionNow();
    const rankOf = ({ setAside, state }: ServiceCaller): number => (setAside ? -1 : Number(state === 'current'));
    const callers = rows
      .map((row) => callerIn(row, revision, this.client.lifetime.host.clock.wallClockMs()))
      .sort((a, b) => rankOf(a) - rankOf(b) || a.name.localeCompare(b.name));
    return { service, revision, callers: callers.slice(0, CALLERS_MAX), total: rows.length + omitted, gaps };
  }

  /** Resolves as soon as all callers have released the instances, and after about a second otherwise. */
  async confirmations(service: string, ids: readonly string[], call: Call): Promise<DrainReport> {
    return drainReportOf(await this.#ask(service, ids, call));
  }

  /** The callers that do not use all instances alike, with their filters and traffic policies. */
  async usages(service: string, call: Call): Promise<readonly CallerUsage[]> {
    return (await this.#ask(service, [], call)).usages ?? [];
  }

  /** Builds the call graph from one list of children for each called service, and one answer from each platform. */
  async graph(call: Call): Promise<CallGraph> {
    const { client, layout } = this;
    const relayed = await this.#ask(undefined, [], call);
    const children = (path: string): Promise<string[]> => client.children(path, call).catch(noneIfMissing);
    const edgesTo = async (to: string): Promise<CallEdge[]> =>
      (await children(layout.callersOf(to))).map((name) => ({ from: ownServiceIn(name), to, callers: 1 }));
    const direct = await Promise.all((await children(layout.callers)).map(edgesTo));
    const silent = relayed.rows.filter(({ kind }) => kind === 'platform');
    return {
      edges: sumEdges([...relayed.edges, ...direct.flat()].filter(({ to }) => !isLanesService(to))),
      gaps: [...relayed.gaps, ...silent.map(({ name }) => `platform ${name} did not answer`)],
    };
  }

  async #ask(service: string | undefined, ids: readonly string[], { signal }: Call): Promise<Tally> {
    const { client, layout } = this;
    const { timers } = client.lifetime;
    const subject = service === undefined ? layout.root : layout.service(service);
    const survey = new Survey(client, { root: layout.stateRoot, subject, question: ids.join('/') });
    const gaps = [...this.gaps];
    const synced = client.sync(subject, { signal });
    const read = async (folder: string) => {
      await synced;
      return [...(await readPresent(client, folder, { signal }))];
    };
    const unlessDenied = (error: unknown): [] => {
      if (!(error instanceof NoAuthError)) throw error;
      gaps.push('this identity may not read the list of callers');
      return [];
    };
    const folders = service === undefined ? [layout.relays] : [layout.relays, layout.callersOf(service)];
    const reading = Promise.all(folders.map((folder) => read(folder).catch(unlessDenied)));
    const [entries] = await Promise.all([reading, unlessAborted(survey.poll(), signal)]);
    const present = new Map(entries.flat());
    for (const startedMs = timers.nowMs(); ;) {
      const waitedMs = timers.nowMs() - startedMs;
      await pause(timers, Math.max(POLL_MS_MIN, Math.min(waitedMs / 4, SURVEY_MS - waitedMs)), signal);
      const state = await unlessAborted(survey.poll(), signal);
      const asked = [...state.asked];
      const session = formatSessionId(client.sessionId);
      // This process knows its own callers, even if its member cannot ask it.
      if (state.gap !== undefined && !asked.some((each) => each.session === session)) {
        const text = encodeAnswer(await unlessAborted(this.local.answer(subject, ids), signal));
        asked.push({ session, address: '', answer: { text, isFinal: true } });
      }
      const result = tally({ ...state, asked }, present);
      const isOpen = result.rows.some((row) => (ids.length === 0 ? row.isSilent : isAwaited(row)));
      if (!isOpen || timers.nowMs() - startedMs >= SURVEY_MS)
        return { ...result, gaps: [...new Set([...result.gaps, ...gaps])] };
    }
  }
}

/** One edge for each pair of services, sorted. */
export function sumEdges(edges: Iterable<CallEdge>): CallEdge[] {
  const sums = new Map<string, CallEdge>();
  for (const { callers, failing = 0, from, to } of edges) {
    const key = `${from ?? ''}/${to}`;
    const known = sums.get(key);
    const failingSum = failing + (known?.failing ?? 0);
    sums.set(key, {
      ...(from !== undefined && { from }),
      to,
      callers: callers + (known?.callers ?? 0),
      ...(failingSum > 0 && { failing: failingSum }),
    });
  }
  return [...sums.keys()].sort().map((key) => sums.get(key)!);
}
