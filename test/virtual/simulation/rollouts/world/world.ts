import type { TestHost } from '@corral/client/testing';
import type { Scope } from '@corral/live-config';
import { Dice } from '../../platform/dice.js';
import { SimulatedWorld } from '../../platform/simulated-world.js';
import { type Content, DEFAULTS, Truth } from '../truth/truth.js';
import { drawPlan, type Plan } from './plan.js';

export const NAMESPACE = 'shop';
/** The secret of the token that subscribers, publishers and readers use. */
export const TEAM = 'team';

export const scopeOf = (scope: string): Scope =>
  scope === DEFAULTS ? { namespace: NAMESPACE } : { namespace: NAMESPACE, application: scope };

export class World extends SimulatedWorld {
  readonly dice: Dice;
  readonly plan: Plan;
  readonly truth: Truth;
  /** By id. A release holds only the id; programs look up here what it does to them. */
  readonly contents = new Map<string, Content>();

  constructor(seed: number) {
    super(seed);
    this.dice = new Dice(seed);
    this.plan = drawPlan(this.dice.fork());
    this.truth = new Truth(this.plan.applications, this.plan.stages);
  }

  drawSkewMs(dice: Dice): number {
    return dice.between(-this.plan.skewMsMax, this.plan.skewMsMax);
  }

  newHost(dice: Dice): TestHost {
    return this.cluster.host({ wallClockOffsetMs: this.drawSkewMs(dice) });
  }
}
