import { comparePositions, type ReportedPosition } from './position.js';

const SPACING_MS = 1000;
/** The positions cover at least a minute, which is far beyond any loss that a group accepts. */
const POSITIONS_MAX = 60;

/** When the primary has reported which position. That tells for how long it went on taking writes that a standby never received. */
export class ActivePositions {
  #token: number | undefined;
  #seen: { readonly position: ReportedPosition; readonly atMs: number }[] = [];

  /** `token` is that of the primary's grant, and `nowMs` is monotonic. */
  note(token: number, position: ReportedPosition | undefined, nowMs: number): void {
    if (token !== this.#token) this.#seen = [];
    this.#token = token;
    const last = this.#seen.at(-1);
    if (position === undefined || comparePositions(position, last?.position) <= 0) return;
    if (last !== undefined && nowMs - last.atMs < SPACING_MS) return;
    this.#seen = [...this.#seen.slice(1 - POSITIONS_MAX), { position, atMs: nowMs }];
  }

  /** Returns the time from the first report beyond a standby's position to the primary's last report. */
  lackedMs(token: number, own: ReportedPosition | undefined): number {
    const first = this.#seen.find(({ position }) => comparePositions(position, own) > 0);
    return token !== this.#token || first === undefined ? 0 : Math.round(this.#seen.at(-1)!.atMs - first.atMs);
  }
}
