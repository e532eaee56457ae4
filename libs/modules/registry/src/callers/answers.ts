/** The answers that processes send in a survey of callers. This file does no I/O. */
import { SURVEY_ANSWER_BYTES_MAX } from '@corral/client/internal';
import type { CallEdge, ServiceCaller } from './caller.js';
import { type CallerUsage, distinctUsages, isUsage } from './usage.js';

export const CALLERS_MAX = 1000;

/** One caller, as its own process or its platform sees it. */
export interface CallerRow extends Omit<ServiceCaller, 'state'> {
  /** Whether the caller has stopped using the instances that the survey asks about. */
  readonly hasReleased: boolean;
  /**
   * The key that links this row to the caller's `CallerEvidence`, which any platform may hold. It is absent if the caller sends no
   * evidence.
   */
  readonly key?: string | undefined;
  /**
   * The TTL of the platform's DNS answers, or 0 if it serves no DNS. It is set for DNS clients, and for a platform that does not answer for
   * them.
   */
  readonly dnsTtlMs?: number | undefined;
  /** Set for a proxy that forwards TCP connections to the service. */
  readonly forwardsTcp?: true | undefined;
}

export interface CallerEvidence extends Pick<CallerRow, 'confirms' | 'hasReleased' | 'revision' | 'setAside'> {
  readonly key: string;
  /** Among the evidence with the same key, the one with the highest sequence number counts. */
  readonly sequence: number;
  /** The caller has ended its watch at one platform, although others may still keep it open for the next message of its link. */
  readonly hasEnded?: boolean | undefined;
}

export interface CallerAnswer {
  readonly rows: readonly CallerRow[];
  readonly evidence: readonly CallerEvidence[];
  readonly edges: readonly CallEdge[];
  readonly gaps: readonly string[];
  /** The number of rows that did not fit into the answer. No omitted row is more urgent than an included one. */
  readonly omitted: number;
  /** The TTL of DNS answers that a platform which has just stopped may have given. */
  readonly cacheMs?: number | undefined;
  /** The callers that do not use all instances alike. Only a question without instances asks for them. */
  readonly usages?: readonly CallerUsage[] | undefined;
}

export const NO_ANSWER: CallerAnswer = { rows: [], evidence: [], edges: [], gaps: [], omitted: 0 };

export const isAwaited = ({ confirms, hasReleased }: CallerRow): boolean => confirms && !hasReleased;

export function joinAnswers(answers: readonly CallerAnswer[]): CallerAnswer {
  return {
    rows: answers.flatMap(({ rows }) => rows),
    evidence: answers.flatMap(({ evidence }) => evidence),
    edges: answers.flatMap(({ edges }) => edges),
    gaps: [...new Set(answers.flatMap(({ gaps }) => gaps))],
    omitted: answers.reduce((sum, { omitted }) => sum + omitted, 0),
    usages: answers.flatMap(({ usages = [] }) => usages),
    cacheMs: answers.reduce((longest, { cacheMs = 0 }) => Math.max(longest, cacheMs), 0) || undefined,
  };
}

/** Returns one row for each caller, updated with its newest evidence. A caller behind a proxy has a row at several platforms. */
export function withEvidence({ evidence, rows }: CallerAnswer): CallerRow[] {
  // A caller that gives up on one platform sends the same sequence to the next, so an end loses a tie.
  const rank = ({ hasEnded, sequence }: CallerEvidence): number => sequence - (hasEnded === true ? 0.5 : 0);
  const newest = new Map(evidence.toSorted((a, b) => rank(a) - rank(b)).map((each) => [each.key, each]));
  return [...new Map(rows.map((row) => [row.key ?? Symbol(), row])).values()].flatMap((row) => {
    const known = newest.get(row.key ?? '');
    const { confirms, hasReleased, revision, setAside } = known ?? row;
    return known?.hasEnded === true ? [] : { ...row, confirms, hasReleased, revision, setAside };
  });
}

/** Leaves out what does not fit, and says so if that could hide a caller that has not confirmed. */
export function encodeAnswer(answer: CallerAnswer): string {
  const urgency = (row: CallerRow): number => (isAwaited(row) ? 2 : Number(!row.confirms));
  const objects = ({ setAside }: CallerRow): number => Number(setAside !== undefined);
  const rows = withEvidence(answer).sort((a, b) => urgency(b) - urgency(a) || objects(b) - objects(a));
  const usages = distinctUsages(answer.usages ?? []);
  for (let count = CALLERS_MAX; ; count >>= 1) {
    const left = rows.slice(count);
    const edges = answer.edges.slice(0, count * 10);
    const isCut = left.some((row) => urgency(row) > 0) || edges.length < answer.edges.length;
    const text = JSON.stringify({
      rows: rows.slice(0, count),
      evidence: answer.evidence.slice(0, count),
      edges,
      gaps: isCut ? [...answer.gaps, 'a platform has more callers than it can list'] : answer.gaps,
      omitted: left.length,
      cacheMs: answer.cacheMs,
      usages: usages.length === 0 ? undefined : usages.slice(0, count),
    } satisfies CallerAnswer);
    if (count === 0 || Buffer.byteLength(text) <= SURVEY_ANSWER_BYTES_MAX) return text;
  }
}

export function decodeAnswer(text: string): CallerAnswer {
  try {
    const answer = JSON.parse(text) as CallerAnswer;
    const { edges, evidence, gaps, omitted, rows } = answer;
    const setAside = [...rows, ...evidence].flatMap((each) => [...(each.setAside ?? [])]);
    const texts = [
      ...setAside.flatMap(({ id, reason }) => [id, reason]),
      ...rows.flatMap(({ host = '', kind, name, revision = '', service = '' }) => [
        host,
        kind,
        name,
        revision,
        service,
      ]),
      ...evidence.flatMap(({ key, revision = '' }) => [key, revision]),
      ...edges.flatMap(({ from = '', to }) => [from, to]),
      ...gaps,
    ];
    const numbers = [
      omitted,
      answer.cacheMs ?? 0,
      ...edges.map(({ failing = 0 }) => failing),
      ...rows.map(({ dnsTtlMs = 0 }) => dnsTtlMs),
      ...setAside.flatMap(({ sinceMs, untilMs }) => [sinceMs, untilMs]),
    ];
    const hasTexts = texts.every((each) => typeof each === 'string');
    if (hasTexts && numbers.every(Number.isInteger) && (answer.usages ?? []).every(isUsage)) return answer;
  } catch {
    // Any client that may read the service can answer, so a malformed answer is expected. It is reported as a gap below.
  }
  return { ...NO_ANSWER, gaps: ['a caller gave an unreadable answer'] };
}
