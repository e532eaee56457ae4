import { ProblemError } from '@corral/api';
import type { CallerReportDto } from '@corral/api/internal';

export interface StoredReport extends Omit<CallerReportDto, 'sequence'> {
  readonly service: string;
  /** The name of the token that sent the report. */
  readonly owner: string;
  /** Identifies the caller, and includes the owner. The caller's stream may be at another platform. */
  readonly key: string;
  sequence: number;
  untilMs: number;
  readonly hasEnded?: boolean;
}

interface Share {
  /** The reports of one token, oldest first. */
  readonly reports: Set<StoredReport>;
  weight: number;
}

export const weightOf = ({ released = [], setAside = [] }: CallerReportDto): number =>
  1 + released.length + setAside.length;

/**
 * Stores what the readers of streams have reported to this platform, in limited memory. When that is full, the token that uses most of it
 * loses its oldest reports, so that no token can keep other tokens' callers from confirming a drain.
 */
export class CallerReports {
  readonly #byService = new Map<string, Map<string, StoredReport>>();
  readonly #byOwner = new Map<string, Share>();
  #weight = 0;

  /** `weightMax` limits the sum of the number of reports and the number of instances in them. */
  constructor(private readonly weightMax: number) {}

  /** @throws ProblemError if the memory is full, and no other token holds more of it */
  add(report: StoredReport): void {
    const { key, owner, sequence, service } = report;
    const known = this.#byService.get(service)?.get(key);
    if (known !== undefined && known.sequence > sequence) return;
    const growth = weightOf(report) - (known === undefined ? 0 : weightOf(known));
    while (this.#weight + growth > this.weightMax) {
      const largest = [...this.#byOwner.values()].reduce((a, b) => (b.weight > a.weight ? b : a));
      if (largest.weight <= (this.#byOwner.get(owner)?.weight ?? 0) + growth)
        throw new ProblemError('too-many-requests', 'this platform holds too many reports of this token; try another');
      this.#remove(largest.reports.values().next().value!);
    }
    if (known !== undefined) this.#remove(known);
    const share = this.#byOwner.get(owner) ?? { reports: new Set<StoredReport>(), weight: 0 };
    this.#byOwner.set(owner, share);
    share.reports.add(report);
    share.weight += weightOf(report);
    this.#weight += weightOf(report);
    this.#byService.set(service, (this.#byService.get(service) ?? new Map<string, StoredReport>()).set(key, report));
  }

  /** Gives a report the number of a later message. Returns `false` if the report has been replaced or removed. */
  renew(report: StoredReport, sequence: number, untilMs: number): boolean {
    if (this.#byService.get(report.service)?.get(report.key) !== report) return false;
    report.sequence = sequence;
    report.untilMs = untilMs;
    return true;
  }

  /**
   * Returns the reports for a service. Those of the tokens that use the least memory come first, because an answer to a survey may have no
   * room for all.
   */
  of(service: string): StoredReport[] {
    const shareOf = ({ owner }: StoredReport): number => this.#byOwner.get(owner)!.weight;
    return [...(this.#byService.get(service)?.values() ?? [])].sort((a, b) => shareOf(a) - shareOf(b));
  }

  removeWhere(isObsolete: (report: StoredReport) => boolean): void {
    for (const { reports } of this.#byOwner.values())
      for (const report of reports) if (isObsolete(report)) this.#remove(report);
  }

  #remove(report: StoredReport): void {
    const { key, owner, service } = report;
    const [share, ofService] = [this.#byOwner.get(owner)!, this.#byService.get(service)!];
    share.reports.delete(report);
    share.weight -= weightOf(report);
    this.#weight -= weightOf(report);
    ofService.delete(key);
    if (share.reports.size === 0) this.#byOwner.delete(owner);
    if (ofService.size === 0) this.#byService.delete(service);
  }
}
