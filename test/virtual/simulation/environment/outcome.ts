/** The result of one run. */
export interface Outcome {
  readonly seed: number;
  /** The violated guarantee, or a failed assertion. */
  readonly failure: Error | undefined;
  readonly trace: readonly string[];
  /** Delivered transactions, and how many of them were acknowledged to a client. */
  readonly delivered: number;
  readonly acknowledged: number;
  /** The number of leaders that reached broadcast. */
  readonly epochs: number;
}
