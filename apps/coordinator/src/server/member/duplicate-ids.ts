import type { MemberProblem } from '@corral/net';

/** A restart or a network fault replaces a connection once. Two processes with one id replace each other's several times a second. */
const REPLACEMENTS_MIN = 8;
const WINDOW_MS = 15_000;

/** Notices that two processes have the id of another member, from how often that member replaces its open election connection. */
export class DuplicateIds {
  /** The times of the newest replacements, by the member's id. The election network limits the number of ids. */
  readonly #replacedAtMs = new Map<number, readonly number[]>();

  replaced(serverId: number, nowMs: number): void {
    this.#replacedAtMs.set(serverId, [...(this.#replacedAtMs.get(serverId) ?? []), nowMs].slice(-REPLACEMENTS_MIN));
  }

  problems(nowMs: number): MemberProblem[] {
    return [...this.#replacedAtMs]
      .filter(([, timesMs]) => timesMs.length === REPLACEMENTS_MIN && nowMs - timesMs[0]! <= WINDOW_MS)
      .map(([serverId]) => ({
        cause: `Two processes connect to it as member ${serverId}, as after the cloning of a machine`,
        remedy: 'stop the clone, whose address is in the warnings "replaced open connection" of its log',
      }));
  }
}
