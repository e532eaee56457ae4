import { IgnoredFields, TRAFFIC_ID_SEPARATOR, TrafficReportDto, validateInput } from '@corral/api/internal';
import { answerSurveys, Survey } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import { Registry, type ServiceInstance } from '@corral/registry';
import { Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';

/** A viewer asks every two seconds. */
const WANTED_MS = 10_000;
/** An older report is no longer shown, because its instance has missed two. */
const FRESH_MS = 5000;
const POLLS = { count: 8, pauseMs: 100 };
/** The limit keeps a token that asks for every service from filling the memory. */
const WANTED_MAX = 1000;

type Reports = [id: string, report: TrafficReportDto][];

interface Wanted {
  readonly untilMs: number;
  readonly reports: ReadonlyMap<string, { atMs: number; report?: TrafficReportDto }>;
}

/**
 * Collects the traffic of instances, in memory only. An instance with a session answers a survey itself. One with a lease reports to any
 * platform once its link has asked, so all platforms are surveyed, which also tells them who is wanted.
 */
@Injectable()
export class TrafficReports implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #wanted = new Map<string, Wanted>();
  readonly #stop = new AbortController();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
  ) {}

  get #root(): string {
    return `${this.registry.layout.leases}/traffic`;
  }

  onApplicationBootstrap(): void {
    const answer = async (subject: string, question: string): Promise<{ text: string; isFinal: boolean }> => {
      const isService = subject === this.registry.layout.service(nodeName(subject));
      const reports = isService ? this.#want(nodeName(subject), question.split(TRAFFIC_ID_SEPARATOR)) : [];
      return { text: JSON.stringify(reports), isFinal: true };
    };
    const respondent = { root: this.#root, channel: 'relays', answer, signal: this.#stop.signal } as const;
    // Without surveys, as on Apache ZooKeeper, a viewer sees the instances that report to its own platform.
    answerSurveys(this.ensemble.client, respondent).catch(() => undefined);
  }

  onApplicationShutdown(): void {
    this.#stop.abort();
  }

  isWanted(service: string, id: string): boolean {
    const wanted = this.#wanted.get(service);
    if (wanted !== undefined && wanted.untilMs < this.ensemble.clock.nowMs()) this.#wanted.delete(service);
    return this.#wanted.get(service)?.reports.has(id) === true;
  }

  /** Returns whether the report was wanted. */
  take(service: string, id: string, report: TrafficReportDto): boolean {
    if (!this.isWanted(service, id)) return false;
    Object.assign(this.#wanted.get(service)!.reports.get(id)!, { atMs: this.ensemble.clock.nowMs(), report });
    return true;
  }

  async collect(service: string, sample: readonly ServiceInstance[]): Promise<Map<string, TrafficReportDto>> {
    const subject = this.registry.layout.service(service);
    const leased = sample.flatMap(({ id, lease }) => (lease === undefined ? [] : id));
    const direct = sample.flatMap(({ id, lease }) => (lease === undefined ? id : []));
    const asked = await Promise.all([
      this.#survey(this.#root, subject, leased),
      this.#survey(subject, subject, direct),
    ]);
    return new Map([...asked.flat(), ...this.#want(service, leased)]);
  }

  #want(service: string, ids: readonly string[]): Reports {
    const nowMs = this.ensemble.clock.nowMs();
    const known = this.#wanted.get(service)?.reports;
    const reports = new Map(ids.map((id) => [id, known?.get(id) ?? { atMs: -Infinity }]));
    this.#wanted.delete(service);
    if (ids.length > 0) this.#wanted.set(service, { untilMs: nowMs + WANTED_MS, reports });
    if (this.#wanted.size > WANTED_MAX) this.#wanted.delete(this.#wanted.keys().next().value!);
    return [...reports].flatMap(([id, { atMs, report }]): Reports => (nowMs - atMs < FRESH_MS ? [[id, report!]] : []));
  }

  async #survey(root: string, subject: string, ids: readonly string[]): Promise<Reports> {
    if (ids.length === 0) return [];
    const survey = new Survey(this.ensemble.client, { root, subject, question: ids.join(TRAFFIC_ID_SEPARATOR) });
    let { asked } = await survey.poll();
    for (let count = 0; count < POLLS.count && asked.some(({ answer }) => answer === undefined); count += 1) {
      await this.ensemble.clock.sleep(POLLS.pauseMs);
      ({ asked } = await survey.poll());
    }
    return asked.flatMap(({ answer }) => reportsIn(answer?.text ?? '[]'));
  }
}

/** Any client may answer a survey, with any text. */
function reportsIn(text: string): Reports {
  try {
    return (JSON.parse(text) as Reports).map(([id, report]) => [
      id,
      validateInput(TrafficReportDto, report, '', new IgnoredFields('body')),
    ]);
  } catch {
    return [];
  }
}
