import { type SilentMember } from './session-response.dto.js';

/** The clients that hear of changes of a znode. */
export interface WatcherList {
  /** Without this platform's own session. */
  readonly total: number;
  /** Only the first few of each member. */
  readonly sessions: readonly string[];
  readonly silent: readonly SilentMember[];
}
