import type { StageSpec } from '@corral/live-config/internal';
import { DEFAULTS, type Transport } from '../truth/truth.js';
import type { Dice } from '../../platform/dice.js';

const TRANSPORTS: readonly Transport[] = ['library', 'remote', 'stream', 'poll', 'grpc', 'run-direct', 'run-remote'];

const CANARY = { track: 'canary' };
const GATE_TIMEOUT_MS = 40_000;

/** A place in a deployment, which one process after another fills. */
export interface Replica {
  readonly application: string;
  readonly name: string;
  readonly transport: Transport;
  readonly labels: Readonly<Record<string, string>>;
  /** False: each process gets a new name, as a pod of a Deployment does. */
  readonly keepsName: boolean;
  /** False: a raw client that was written before incarnations existed. */
  readonly sendsIncarnation: boolean;
}

/** What a seed decides before the run. */
export interface Plan {
  readonly applications: readonly string[];
  readonly replicas: readonly Replica[];
  readonly stages: readonly StageSpec[];
  /** The mean time between two faults. */
  readonly faultIntervalMs: number;
  /** The greatest error of a wall clock. */
  readonly skewMsMax: number;
}

export function drawPlan(dice: Dice): Plan {
  const applications = ['web', 'cart', 'mail'].slice(0, dice.chance(0.2) ? 3 : 2);
  // One transport alone shows faults that another subscriber's evidence would hide.
  const transports = dice.chance(0.3) ? [dice.pick(TRANSPORTS)] : TRANSPORTS;
  const replicas = applications.flatMap((application) => {
    const canaryCount = application === 'cart' && dice.chance(0.15) ? 0 : dice.pick([1, 1, 1, 2]);
    return Array.from({ length: dice.between(1, 3) }, (_, index) => ({
      application,
      name: `${application}-${index + 1}`,
      transport: dice.pick(transports),
      labels: index < canaryCount ? CANARY : {},
      keepsName: dice.chance(0.6),
      sendsIncarnation: dice.chance(0.6),
    }));
  });
  const selections = dice.pick<StageSpec['select'][]>([
    [{ labels: CANARY }],
    [{ percent: dice.between(1, 30) }],
    [{ labels: CANARY }, { percent: 50 }],
    [{ percent: 10 }, { percent: 60 }],
    [{ labels: CANARY, percent: 20 }],
  ]);
  const stages = selections.map((select) => ({
    select,
    soakMs: dice.between(12, 18) * 1000,
    gateTimeoutMs: GATE_TIMEOUT_MS,
    ...(dice.chance(0.7) && { gate: 'applied' }),
  }));
  return {
    applications,
    replicas,
    stages,
    faultIntervalMs: dice.pick([4000, 10_000, 25_000]),
    skewMsMax: dice.chance(0.6) ? 300_000 : 0,
  };
}

/** A strategy that asks for a label cannot complete in an application without it. */
export function canComplete({ replicas, stages }: Plan, scope: string): boolean {
  const isLabelled = ({ application, labels }: Replica): boolean => application === scope && labels === CANARY;
  return scope === DEFAULTS || !('labels' in stages[0]!.select) || replicas.some(isLabelled);
}
