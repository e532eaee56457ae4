import { Dice } from '../platform/dice.js';
import { SimulatedWorld } from '../platform/simulated-world.js';
import type { InvariantViolationError } from '../checkers/invariant-violation.js';
import { Truth } from './truth.js';

/** The secrets of the tokens. `LEAKED` may be revoked during a run. */
export const TEAM = 'team';
export const LEAKED = 'leaked';

const ANSWER_MS_MAX = 3000;

/** A violation does not end the run, so one seed shows every invariant that it breaks. */
export class World extends SimulatedWorld {
  readonly dice: Dice;
  readonly truth = new Truth();
  /** The first one of each invariant. */
  readonly violations = new Map<string, InvariantViolationError>();

  constructor(seed: number) {
    super(seed);
    this.dice = new Dice(seed);
  }

  violate(violation: InvariantViolationError): void {
    if (this.violations.has(violation.invariant)) return;
    this.violations.set(violation.invariant, violation);
    this.log(`VIOLATION ${violation.message}`);
  }

  /** The body of a successful answer; `undefined` after any failure but an internal error, which ends the run. */
  async request<Body>(
    platform: number,
    method: string,
    path: string,
    body?: object,
    token: string = TEAM,
  ): Promise<Body | undefined> {
    const { clock, fetch, platforms } = this.cluster;
    try {
      const response = await fetch(platforms[platform]!.url + path, {
        method,
        headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) },
        ...(body && { body: JSON.stringify(body) }),
        signal: clock.timeout(ANSWER_MS_MAX),
      });
      const text = await response.text();
      if ([400, 500].includes(response.status)) this.fail(new Error(`${method} ${path} was answered with ${text}`));
      return response.ok ? (JSON.parse(text || '{}') as Body) : undefined;
    } catch {
      return undefined;
    }
  }
}
