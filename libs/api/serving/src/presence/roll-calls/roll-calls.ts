/**
 * This file has one platform's part in the roll calls of all platforms. It does no I/O: it is given their reports, and says what to
 * publish.
 */
import type { Absence, LeaseClock, Moment } from '../clock/lease-clock.js';
import { PATIENCE_MS_WHILE_BEHIND } from '../clock/working-time.js';

/**
 * The limits that only a large fleet reaches. The product never changes them. They are properties instead of constants so that the
 * simulated fleet can scale them down, and run the same code with a dozen leases.
 */
export const largeFleet = {
  /** A roll call names at most this many leases. Each takes about 70 bytes, and the question must fit into a znode with room to spare. */
  absencesMax: 5000,
  /**
   * At most this many of the named leases still have time left. Their next renewal costs a write, so a fleet that is only late must not be
   * named all at once.
   */
  earlyAbsencesMax: 200,
  /** This many tasks on leases run at once. That keeps the ensemble busy, while other requests on the connection wait only milliseconds. */
  runningTasksMax: 256,
};

/** A lease that a platform has asked about, and that no platform has vouched for. Both times are working time. */
export interface Doubt {
  readonly askedAtMs: number;
  /** The time of the last sign of life that the asker has had, or `-Infinity` if that is not known. */
  lastLifeMs: number;
}

/** The last question of a platform, and the leases that it may be about to end. */
interface Asker {
  question: Question;
  /** The platforms whose answer to that question has been seen. */
  readonly answeredBy: Set<string>;
  /** The keys are the ids of the leases. */
  readonly doubted: Map<string, Doubt>;
}

export class RollCalls {
  readonly #id: string;
  readonly #clock: LeaseClock;
  /** The last question of each platform, including this one. */
  readonly #askers = new Map<string, Asker>();
  readonly #answers = new Map<string, Answer>();
  /** The time since which each platform has been waiting for this one's answer. */
  readonly #waitingSinceMs = new Map<string, number>();
  /** For each platform, how many of this one's roll calls had been settled when it joined. */
  readonly #joinedAtRollCall = new Map<string, number>();
  /** This platform's question that is still open. */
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

  /** Ends all doubts about a lease, because a renewal was stored or the lease has ended. */
  endDoubt(leaseId: string): void {
    for (const { doubted } of this.#askers.values()) doubted.delete(leaseId);
  }

  /** Ends the doubts that were raised before this working time. */
  endDoubtsBefore(workingMs: number): void {
    for (const { doubted } of this.#askers.values()) {
      for (const [leaseId, { askedAtMs }] of doubted) if (askedAtMs < workingMs) doubted.delete(leaseId);
    }
  }

  platformJoined(id: string): void {
    this.#joinedAtRollCall.set(id, this.#clock.settledCount);
    this.#clock.platformJoined();
  }

  /**
   * Forgets a platform, and restarts the time of the leases that it may have renewed. A bystander has renewed none.
   * @returns the leases that the platform has doubted
   */
  platformLeft(id: string, now: Moment, wasBystander: boolean): ReadonlyMap<string, Doubt> {
    const hasAnsweredOpenRollCall = this.#askers.get(this.#id)?.answeredBy.delete(id) === true;
    const joinedAtRollCall = this.#joinedAtRollCall.get(id) ?? Infinity;
    if (!wasBystander) this.#clock.platformLeft({ hasAnsweredOpenRollCall, joinedAtRollCall }, now);
    const own = this.#askers.get(id)?.doubted ?? new Map<string, Doubt>();
    for (const each of [this.#askers, this.#answers, this.#waitingSinceMs, this.#joinedAtRollCall]) each.delete(id);
    // The other askers may have restarted the time of their leases, which they do not publish.
    for (const { doubted } of this.#askers.values()) for (const doubt of doubted.values()) doubt.lastLifeMs = -Infinity;
    return own;
  }

  /** Starts to ask about every lease again, because this platform may have missed something. */
  startOver(): void {
    this.#clock.forgetAnswers();
    this.#withdraw();
  }

  #withdraw(): void {
    this.#hasNews ||= this.#open !== undefined;
    this.#open = undefined;
  }

  /** Answers new questions, and takes in new answers. `others` are the reports of all other platforms that take part. */
  exchange(others: ReadonlyMap<string, RollCallReport>, now: Moment, patienceMs: number): void {
    for (const [id, { question }] of others) {
      if (question === undefined || question.number === this.#answers.get(id)?.number) continue;
      if (!this.#waitingSinceMs.has(id)) this.#waitingSinceMs.set(id, now.monotonicMs);
      if (now.monotonicMs < this.#waitingSinceMs.get(id)! + patienceMs) continue;
      this.#waitingSinceMs.delete(id);
      const answer = answerTo(question, (absence) => this.#clock.vouchesFor(absence, now));
      this.#answers.set(id, answer);
      this.#hasNews = true;
      this.#note(id, question, now);
      this.#takeAnswer(id, this.#id, answer);
    }
    for (const [id, { answers }] of others) {
      for (const askerId of this.#askers.keys()) this.#takeAnswer(askerId, id, answers[askerId]);
    }
    if (this.#open === undefined) return;
    const { answeredBy } = this.#askers.get(this.#id)!;
    const durationMs = now.workingMs - this.#open.askedAtMs;
    // The asker limits the wait for bystanders, because one that keeps crashing in its load would never answer.
    const isAwaited = ({ hasWaitingRenewals, isBystander }: RollCallReport): boolean =>
      isBystander !== true || (hasWaitingRenewals === true && durationMs < PATIENCE_MS_WHILE_BEHIND);
    if ([...others].some(([id, report]) => isAwaited(report) && !answeredBy.has(id))) return;
    this.#clock.settle(this.#open.question.absences, durationMs, now);
    this.#withdraw();
  }

  /** Begins the next roll call if one is due. A platform that is alone settles it at once, and publishes nothing. */
  ask(isAlone: boolean, now: Moment, patienceMs: number): void {
    if (this.#open !== undefined) return;
    const absences = isAlone ? this.#clock.settleAlone(now, patienceMs) : this.#clock.ask(now, patienceMs, largeFleet);
    if (absences.length === 0) return;
    const question = { number: (this.#questionCount += 1), absences };
    this.#note(this.#id, question, now);
    if (isAlone) return;
    this.#open = { question, askedAtMs: now.workingMs };
    this.#hasNews = true;
  }

  #note(id: string, question: Question, now: Moment): void {
    const doubted = this.#askers.get(id)?.doubted ?? new Map<string, Doubt>();
    for (const [leaseId, , usedMs] of question.absences)
      doubted.set(leaseId, { askedAtMs: now.workingMs, lastLifeMs: now.workingMs - usedMs });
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

// This section defines what a platform publishes about roll calls, in its entry in the list of platforms.

interface Question {
  /** Each question of a platform has a higher number than its last one. */
  readonly number: number;
  readonly absences: readonly Absence[];
}

interface Answer {
  /** The number of the question. */
  readonly number: number;
  /** In Base64, one bit for each lease of the question. It is set if the platform has heard that process later. */
  readonly heard: string;
}

export interface RollCallReport {
  /** Set if the platform has never confirmed a renewal without a write, so that its end gives no lease more time. */
  readonly isBystander?: true | undefined;
  /** Set if renewals wait for a bystander's load. Only then does a roll call wait for a bystander. */
  readonly hasWaitingRenewals?: true | undefined;
  readonly question?: Question | undefined;
  /** The last answer to each other platform, by its id. */
  readonly answers: Readonly<Record<string, Answer | undefined>>;
}

function answerTo({ absences, number }: Question, isHeard: (absence: Absence) => boolean): Answer {
  const bits = Buffer.alloc(Math.ceil(absences.length / 8));
  absences.forEach((absence, index) => {
    if (isHeard(absence)) bits[index >> 3]! |= 1 << (index & 7);
  });
  return { number, heard: bits.toString('base64') };
}

/** The ids of the leases that an answer vouches for. */
function heardIn({ absences }: Question, { heard }: Answer): string[] {
  const bits = Buffer.from(heard, 'base64');
  return absences.filter((_, index) => ((bits[index >> 3] ?? 0) >> (index & 7)) & 1).map(([leaseId]) => leaseId);
}

/** Validates a published report. Returns `undefined` if the platform takes no part in these roll calls, or if its entry is damaged. */
export function rollCallReportIn(value: unknown): RollCallReport | undefined {
  const { answers, hasWaitingRenewals, isBystander, question } = Object(value) as Partial<RollCallReport>;
  if (typeof answers !== 'object' || answers === null) return undefined;
  const isAbsence = (each: unknown): boolean =>
    Array.isArray(each) && typeof each[0] === 'string' && [1, 2, 3].every((index) => typeof each[index] === 'number');
  const isQuestion =
    question === undefined || (Array.isArray(question?.absences) && question.absences.every(isAbsence));
  const areAnswers = Object.values(answers).every((answer) => typeof answer?.heard === 'string');
  if (!isQuestion || !areAnswers) return undefined;
  return {
    question,
    answers,
    isBystander: isBystander === true || undefined,
    hasWaitingRenewals: hasWaitingRenewals === true || undefined,
  };
}
