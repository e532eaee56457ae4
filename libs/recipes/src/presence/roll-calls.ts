/** One platform's part in the roll calls of all platforms. Pure: it gets their reports, and says what to publish. */
import { largeFleet } from './large-fleet.js';
import type { LeaseClock } from './lease-clock.js';
import { type Answer, answerTo, heardIn, type Question, type RollCallReport } from './roll-call-report.js';

/** The last question of a platform, and the leases that it may be about to end. */
interface Asker {
  question: Question;
  /** The platforms whose answer to that question has been seen. */
  readonly answeredBy: Set<string>;
  /** By lease that it has asked about and that no platform has vouched for: the time of its last sign of life, by this platform's clock. */
  readonly doubted: Map<string, number>;
}

export class RollCalls {
  readonly #id: string;
  readonly #clock: LeaseClock;
  /** By platform, including this one. */
  readonly #askers = new Map<string, Asker>();
  readonly #answers = new Map<string, Answer>();
  /** By platform: since when it has been waiting for an answer of this one. */
  readonly #waitingSinceMs = new Map<string, number>();
  /** The own question that is still open. */
  #open: { readonly question: Question; readonly askedAtMs: number } | undefined;
  #questionCount = 0;
  /** Whether `report` differs from what `takeReport` has returned last. */
  #hasNews = false;

  constructor(id: string, clock: LeaseClock) {
    this.#id = id;
    this.#clock = clock;
  }

  get report(): RollCallReport {
    return { question: this.#open?.question, answers: Object.fromEntries(this.#answers) };
  }

  /** The report, if it has changed. */
  takeReport(): RollCallReport | undefined {
    if (!this.#hasNews) return undefined;
    this.#hasNews = false;
    return this.report;
  }

  /** Whether some platform may end the lease without asking again. Only a write can tell that platform of a renewal. */
  isDoubted(leaseId: string): boolean {
    for (const { doubted } of this.#askers.values()) if (doubted.has(leaseId)) return true;
    return false;
  }

  /** A renewal of the lease was stored, or the lease has ended. */
  endDoubt(leaseId: string): void {
    for (const { doubted } of this.#askers.values()) doubted.delete(leaseId);
  }

  /** Forgets a platform. @returns the last signs of life of the leases that it has doubted */
  platformLeft(id: string): ReadonlyMap<string, number> {
    const doubted = this.#askers.get(id)?.doubted;
    this.#askers.delete(id);
    this.#answers.delete(id);
    this.#waitingSinceMs.delete(id);
    return doubted ?? new Map();
  }

  /** Gives up the open question, after the clock has taken back the leases in it. */
  withdraw(): void {
    this.#hasNews ||= this.#open !== undefined;
    this.#open = undefined;
  }

  /** Answers new questions, and takes in new answers. `others` are the reports of all other platforms that take part. */
  exchange(others: ReadonlyMap<string, RollCallReport>, nowMs: number, patienceMs: number): void {
    for (const [id, { question }] of others) {
      if (question === undefined || question.number === this.#answers.get(id)?.number) continue;
      if (!this.#waitingSinceMs.has(id)) this.#waitingSinceMs.set(id, nowMs);
      if (nowMs < this.#waitingSinceMs.get(id)! + patienceMs) continue;
      this.#waitingSinceMs.delete(id);
      const answer = answerTo(question, (absence) => this.#clock.vouchesFor(absence, nowMs));
      this.#answers.set(id, answer);
      this.#hasNews = true;
      this.#note(id, question, nowMs);
      this.#takeAnswer(id, this.#id, answer);
    }
    for (const [id, { answers }] of others) {
      for (const askerId of this.#askers.keys()) this.#takeAnswer(askerId, id, answers[askerId]);
    }
    if (this.#open === undefined) return;
    const { answeredBy } = this.#askers.get(this.#id)!;
    if (![...others.keys()].every((id) => answeredBy.has(id))) return;
    this.#clock.settle(this.#open.question.absences, nowMs - this.#open.askedAtMs);
    this.withdraw();
  }

  /** Begins the next roll call if one is due. A platform that is alone asks nobody, and publishes nothing. */
  ask(isAlone: boolean, nowMs: number, patienceMs: number): void {
    if (this.#open !== undefined) return;
    const absences = isAlone
      ? this.#clock.settleAlone(nowMs, patienceMs)
      : this.#clock.ask(nowMs, patienceMs, largeFleet);
    if (absences.length === 0) return;
    const question = { number: (this.#questionCount += 1), absences };
    this.#note(this.#id, question, nowMs);
    if (isAlone) return;
    this.#open = { question, askedAtMs: nowMs };
    this.#hasNews = true;
  }

  #note(id: string, question: Question, nowMs: number): void {
    const doubted = this.#askers.get(id)?.doubted ?? new Map<string, number>();
    for (const [leaseId, silenceMs] of question.absences) doubted.set(leaseId, nowMs - silenceMs);
    this.#askers.set(id, { question, answeredBy: new Set(), doubted });
  }

  #takeAnswer(askerId: string, answererId: string, answer: Answer | undefined): void {
    const { answeredBy, doubted, question } = this.#askers.get(askerId)!;
    if (answer?.number !== question.number || answeredBy.has(answererId)) return;
    answeredBy.add(answererId);
    for (const leaseId of heardIn(question, answer)) {
      doubted.delete(leaseId);
      if (askerId === this.#id) this.#clock.handOver(leaseId);
    }
  }
}
