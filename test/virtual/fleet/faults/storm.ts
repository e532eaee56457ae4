import type { Dice } from '../world/dice.js';
import type { World } from '../world/world.js';

/** A fault resolves when it is over. */
export type Fault = () => Promise<unknown> | undefined | void;

/** Some faults are shorter than every timeout, and some longer than a time to live. */
export const drawDurationMs = (dice: Dice): number =>
  dice.chance(0.6) ? dice.between(200, 8000) : dice.between(8000, 45_000);

/** Starts faults at the pace of the plan until the time is over, and waits for their ends. */
export async function storm(world: World, dice: Dice, untilMs: number, draw: () => Fault): Promise<void> {
  const { faultIntervalMs } = world.plan;
  const faults: Promise<unknown>[] = [];
  for (;;) {
    const pauseMs = faultIntervalMs === Infinity ? Infinity : dice.between(0, 2 * faultIntervalMs);
    await world.sleep(Math.min(pauseMs, untilMs - world.nowMs));
    if (world.nowMs >= untilMs) break;
    faults.push(Promise.resolve(draw()()));
    world.spawn(faults.at(-1)!);
  }
  await Promise.all(faults);
}

/** Lets each subject suffer one fault at a time. */
export class OneAtATime {
  readonly #busy = new Set<unknown>();

  /** Does nothing if the subject suffers another fault now. */
  async run(subject: unknown, fault: Fault): Promise<void> {
    if (this.#busy.has(subject)) return;
    this.#busy.add(subject);
    await fault();
    this.#busy.delete(subject);
  }
}
