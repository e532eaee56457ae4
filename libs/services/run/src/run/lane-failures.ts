/**
 * A program's counters do not tell the requests of lanes from others, and a broken preview must not roll its caller's release back. So each
 * call in a lane that has failed at `--upstream` stands for one of the program's failed requests.
 */
export class LaneFailures {
  #totalCount = 0;
  /** The program answers after its call has failed, so it may count the request one reading later. */
  #lateCount = 0;

  /** Takes a reading's new failed requests and the total of failed calls in lanes, and returns how many of the requests are due to those. */
  next(failedCount: number, totalCount: number): number {
    const newCount = totalCount - this.#totalCount;
    const dueCount = Math.min(failedCount, this.#lateCount + newCount);
    this.#lateCount = Math.min(newCount, this.#lateCount + newCount - dueCount);
    this.#totalCount = totalCount;
    return dueCount;
  }
}
