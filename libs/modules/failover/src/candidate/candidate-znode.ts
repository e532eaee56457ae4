import { NodeExistsError, NoNodeError, ServerError } from '@corral/client';
import { encodeRecord, formatSessionId, Listeners } from '@corral/primitives';
import { whyUnfit } from '@corral/recipes/internal';
import type { ReplicaReport } from '../database/replica-state.js';
import { NEVER_PROMOTE } from '../decision/eligibility.js';
import { activeIn, STOPPING } from '../decision/group-state.js';
import { NEW_GROUP } from '../decision/transitions.js';
import { EVACUATED } from '../group/evacuated.js';
import type { GroupZnode } from '../group/group-tree.js';
import type { GroupView } from '../group/group-view.js';
import type { CandidateData } from '../group/znode-data.js';
import type { CandidateSettings } from '../options.js';
import type { CandidateSeat } from './group-access.js';

const HEALTH_UNKNOWN = 'its health is not known yet';
const NO_SERVER = 'it has no server, and another candidate has one';

/**
 * For each process, the candidates that have had a term and have not failed their check since, so that a pass may still be that of the
 * term. It outlasts a candidate that joins again after an error, and a restarted process begins without it.
 */
const passesFromTerm = new WeakMap<object, Set<string>>();

/** What changes about a candidate while it takes part. */
export interface CandidateCondition {
  readonly healthProblem?: string | undefined;
  /** Why the candidate's process is not ready. */
  readonly notReady?: string | undefined;
  /** Whether the candidate has become active so recently that its process need not be ready yet. */
  readonly isSettling?: boolean;
  /** Whether the candidate has been active for so long that even a check which passes only on the active would have passed. */
  readonly isTrialOver?: boolean;
  /** Whether the candidate's action has been told to end, and is still running. */
  readonly isStopping?: boolean;
  readonly fencingError?: string | undefined;
  readonly obstacle?: string | undefined;
  readonly databaseProblem?: string | undefined;
  readonly promotionProblem?: string | undefined;
  readonly replication?: ReplicaReport;
  readonly afterLoss?: CandidateData['afterLoss'];
  readonly reseed?: CandidateData['reseed'];
  readonly restart?: CandidateData['restart'];
  readonly isHandingOver?: true | undefined;
  readonly lostTerm?: CandidateData['lostTerm'];
}

/**
 * Keeps a candidate's znode in existence, and recreates it after a lost session or lease, or after an operator deletes it. While another
 * process has a znode with the same id, this candidate waits.
 */
export class CandidateZnode {
  readonly #seat: CandidateSeat;
  readonly #view: GroupView;
  readonly #path: string;
  readonly #stopWatching: () => void;
  readonly #settings: CandidateSettings;
  readonly #updates = new Listeners();
  #condition: CandidateCondition;
  #writing: Promise<void> | undefined;
  #isClosed = false;
  /**
   * When the candidate's health last changed, by the host's clock. The znode's own time cannot show that, because position reports and
   * renewals keep rewriting the znode.
   */
  #changedAtMs: number;
  /** The czxid of the other process's znode that was logged last, so that each conflict is logged once. */
  #reportedCzxid: number | undefined;
  /** The token of the term in which this candidate's process was last ready. */
  #readyToken: number | undefined;
  #hasBegunUnready = false;
  #hasPassedAsStandby = false;

  constructor(seat: CandidateSeat, view: GroupView, path: string, settings: CandidateSettings) {
    this.#seat = seat;
    this.#view = view;
    this.#path = path;
    this.#settings = settings;
    // A candidate with a health check may not take over before the first check has passed.
    this.#condition = settings.healthCheck === undefined ? {} : { healthProblem: HEALTH_UNKNOWN };
    this.#condition = { ...this.#condition, notReady: settings.condition?.notReadyReason };
    const { replication } = settings;
    if (replication) this.#condition = { ...this.#condition, replication: { role: 'starting', ...replication.traits } };
    this.#changedAtMs = settings.clock.hostMs();
    this.#notePass();
    this.#stopWatching = view.onChange(this.#check);
    this.#check();
  }

  /** Whether the znode belongs to this process. */
  get isOwn(): boolean {
    const znode = this.#view.find(this.#path);
    return znode !== undefined && this.#seat.owns(znode);
  }

  /** Whether the group can judge this candidate: it is listed, and its health was checked. */
  get isReady(): boolean {
    return this.isOwn && this.#condition.healthProblem !== HEALTH_UNKNOWN;
  }

  /** Whether the candidate's own health check fails. */
  get failsCheck(): boolean {
    return this.#condition.healthProblem !== undefined;
  }

  /** Whether the candidate's only problem is that its process is not ready. */
  get isYielding(): boolean {
    return this.#problem === undefined && this.#condition.notReady !== undefined;
  }

  /** Whether the candidate's process was not ready in the first seconds of its last term. */
  get hasBegunUnready(): boolean {
    return this.#hasBegunUnready;
  }

  update(change: CandidateCondition): void {
    const [before, { notReady }] = [this.#problem, this.#condition];
    this.#condition = { ...this.#condition, ...change };
    this.#notePass();
    if (change.isSettling === true) this.#hasBegunUnready = false;
    this.#hasBegunUnready ||= this.#condition.isSettling === true && this.#condition.notReady !== undefined;
    // During the trial, a pass may still be that of the standby, because a check is slow to notice a failure.
    if (notReady === undefined && this.#condition.notReady !== undefined && this.#condition.isTrialOver === true)
      this.#readyToken = activeIn(this.#view.state)?.token;
    if (this.#problem !== before || this.#condition.notReady !== notReady)
      this.#changedAtMs = this.#settings.clock.hostMs();
    this.#check();
    this.#updates.emit();
  }

  #notePass(): void {
    const { condition, id } = this.#settings;
    if (condition === undefined) return;
    const paths = passesFromTerm.get(condition) ?? new Set();
    passesFromTerm.set(condition, paths);
    if (this.#condition.isSettling === true) paths.add(this.#path);
    else if (condition.isPassing !== true && activeIn(this.#view.state)?.id !== id) paths.delete(this.#path);
    this.#hasPassedAsStandby ||= condition.isPassing === true && !paths.has(this.#path);
  }

  /** Calls the listener after each `update`. The returned function removes it. */
  onUpdate(listener: () => void): () => void {
    return this.#updates.add(listener);
  }

  /** Resolves when no write is in progress. This method does not repeat a failed write. */
  async settled(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  get #problem(): string | undefined {
    const { databaseProblem, healthProblem, isStopping, promotionProblem } = this.#condition;
    return isStopping === true ? STOPPING : (healthProblem ?? promotionProblem ?? databaseProblem);
  }

  /**
   * Decides whether this candidate's process can take the role. The answer becomes its `problem`, which is all that the decision, the status,
   * the alert and a switchover read. A process that is not ready has a problem while a better one is there:
   * a ready standby, or an active of a service whose standbys can pass their check. So a group never lacks an active for this reason.
   */
  get #yielding(): string | undefined {
    const { isSettling, isTrialOver, notReady } = this.#condition;
    const { state } = this.#view;
    const [active, { address, condition, id }] = [activeIn(state), this.#settings];
    // Callers cannot reach such a candidate, so it is the last resort even beside one that is not ready.
    const lacksServer = address === undefined && condition?.lacksServer === true;
    if (lacksServer && state.candidates.some((each) => each.address !== undefined)) return NO_SERVER;
    if (notReady === undefined || isSettling === true) return undefined;
    const { handover, transitions } = state.record === 'damaged' ? NEW_GROUP : state.record;
    const change = active === undefined ? handover : transitions.at(-1);
    // The choice of an operator or of a priority gets a trial, because its check may pass only once it is active. A forced one has no end.
    const causes = isTrialOver === true ? ['failover'] : ['failover', 'switchover', 'fail-back'];
    const isChosen = change?.to === id && causes.includes(change.cause);
    if (isChosen && (active === undefined || this.#readyToken !== active.token)) return undefined;
    const standbys = state.candidates.filter((each) => each.id !== id && each.id !== active?.id);
    const serves = state.candidates.some(
      (each) => each.id !== id && each.id === active?.id && each.problem === undefined,
    );
    const isSick = serves && (this.#hasPassedAsStandby || state.candidates.some((each) => each.hasPassedAsStandby));
    return whyUnfit(notReady, standbys, isSick);
  }

  get #data(): string {
    const { address, host, incarnation, priority } = this.#settings;
    const { afterLoss, fencingError, isHandingOver, notReady, obstacle, replication, reseed, restart } =
      this.#condition;
    const evacuated = this.#view.isEvacuated(this.#settings) ? EVACUATED : undefined;
    // Without a problem, the others would wait for this candidate to take over.
    const problem = this.#problem ?? (replication?.neverPromote === true ? NEVER_PROMOTE : evacuated) ?? this.#yielding;
    const isRewritten = replication !== undefined || this.#seat.isLeased;
    const changedAtMs = isRewritten ? this.#changedAtMs + this.#settings.clock.offsetMs : undefined;
    const data: CandidateData = {
      priority,
      address,
      incarnation,
      host,
      problem,
      notReady,
      hasPassedAsStandby: this.#hasPassedAsStandby || undefined,
      fencingError,
      obstacle,
      replication,
      changedAtMs,
      afterLoss,
      isHandingOver,
      lostTerm: this.#condition.lostTerm,
      reseed,
      restart,
    };
    return encodeRecord(data);
  }

  readonly #check = (): void => {
    if (this.#isClosed || this.#writing !== undefined || this.#view.isStale) return;
    const znode = this.#view.find(this.#path);
    if (znode !== undefined && !this.isOwn) {
      this.#reportOwner(znode);
      return;
    }
    if (znode?.data.toString('utf8') === this.#data) return;
    // A candidate that has lost its lease was not healthy meanwhile, so its time until a fail-back begins again.
    if (znode === undefined && this.#seat.isLeased) this.#changedAtMs = this.#settings.clock.hostMs();
    this.#writing = this.#seat
      .write(() => this.#data)
      .then(
        () => {
          this.#writing = undefined;
          // Changes that happened during the write have not been checked yet.
          this.#check();
        },
        (error: unknown) => {
          this.#writing = undefined;
          // A lost connection or a competing writer changes the view, which triggers another check.
          const isRejected =
            error instanceof ServerError && !(error instanceof NodeExistsError || error instanceof NoNodeError);
          if (isRejected)
            this.#settings.logger('error', 'failed to write candidate', { path: this.#path, error: error.message });
        },
      );
  };

  /** Logs that another process has this id, or that the former session of this process has not ended yet. */
  #reportOwner({ stat: { czxid, ephemeralOwner } }: GroupZnode): void {
    if (this.#reportedCzxid === czxid) return;
    this.#reportedCzxid = czxid;
    this.#settings.logger('warn', 'candidate waits: its id is in use', {
      path: this.#path,
      ...(ephemeralOwner !== undefined && { session: formatSessionId(ephemeralOwner) }),
    });
  }

  /** Deletes the znode, and waits for a connection if there is none. The promise never rejects. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopWatching();
    await this.#writing;
    await this.#seat.remove();
  }
}
