import type { Logger } from '@corral/primitives';

/**
 * A member applies a transaction only when its own disk has it, so behind a disk that hangs it would show old state for ever. Its clients
 * are better off at another member then. If all disks stall, nothing is committed, and the clients keep their connections and sessions.
 */
export class HangingDisk {
  #durableZxid = 0;
  #waitedTicks = 0;

  constructor(
    private readonly ticksMax: number,
    private readonly logger: Logger,
    private readonly onHang: () => void,
  ) {}

  get isHanging(): boolean {
    return this.#waitedTicks >= this.ticksMax;
  }

  /** `durableZxid` is the newest committed transaction that this member's disk has. Any progress ends the hang. */
  tick(committedZxid: number, durableZxid: number): void {
    const isWaiting = committedZxid > durableZxid && durableZxid === this.#durableZxid;
    if (!isWaiting && this.isHanging) this.logger('info', 'no longer refusing clients because of the disk');
    this.#waitedTicks = isWaiting ? this.#waitedTicks + 1 : 0;
    this.#durableZxid = durableZxid;
    if (this.#waitedTicks !== this.ticksMax) return;
    this.logger('error', 'refusing clients, because a sync of the log has outlasted syncLimit; check the disk');
    this.onHang();
  }
}
