import { Violation } from '../world/violation.js';
import type { World } from '../world/world.js';

/** No two programs take themselves for the holder of the lock at one time. */
export function judgeLock(world: World): void {
  const holdsUntilMs = new Map<string, number>();
  world.events.on('holds the lock', (holder, untilMs) => {
    holdsUntilMs.set(holder, untilMs);
    for (const [other, otherUntilMs] of holdsUntilMs) {
      if (other === holder || Math.min(untilMs, otherUntilMs) <= world.nowMs) continue;
      world.onViolation(
        new Violation('OneHolder', `${holder} is granted the lock, which ${other} holds until ${otherUntilMs} ms`),
      );
    }
  });
}
