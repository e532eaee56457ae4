import { isNest, isSupervised, type Process } from '../world/process.js';
import { type Circumstance, circumstancesOf } from '../world/violation.js';

/** A call that takes longer than this is slow. */
const QUICK_CALL_MS = 500;

export function circumstancesOfProgram(process: Process): Circumstance[] {
  const { callMs, warmUpMs } = process.habits;
  return circumstancesOf({
    nest: isNest(process),
    'corral run': isSupervised(process),
    'slow start': warmUpMs > 0 && warmUpMs < Infinity,
    'never ready': warmUpMs === Infinity,
    'slow calls': callMs > QUICK_CALL_MS,
    'own host name': process.hasOwnHostName,
  });
}
