/** How the client of a session is connected. */
export interface ConnectionView {
  readonly member: string;
  readonly address: string;
  readonly connectedAtMs: number;
  readonly requestCount: number;
  readonly outstandingRequests: number;
  /** @fractional */
  readonly latencyMsAvg: number;
  /** @fractional */
  readonly latencyMsMax: number;
  /** Only Corral members report it. */
  readonly identities?: readonly string[];
  /** Only Corral members report it. */
  readonly watchCount?: number;
}

/** A session. */
export interface SessionView {
  readonly id: string;
  readonly timeoutMs: number;
  readonly ephemeralCount: number;
  /** Only the first few paths. */
  readonly ephemerals: readonly string[];
  readonly connection?: ConnectionView;
}

/** A member that did not tell its sessions. */
export interface SilentMember {
  readonly address: string;
  readonly problem: string;
}

/** A part of the sessions of the ensemble. */
export interface SessionPage {
  readonly total: number;
  readonly sessions: readonly SessionView[];
  readonly silent: readonly SilentMember[];
}
