/** A process that restarts under its name replaces its registration, and no consumer sees the service without it in between. */
import { forgives } from '../world/excuses.js';
import { describeProcess, isSupervised, type Process } from '../world/process.js';
import { Violation } from '../world/violation.js';
import { keyOf, type World } from '../world/world.js';

/** No process ends, starts and registers again within this time. */
const FLICKER_MS = 100;
/** A process has registered within this time of its start. */
const START_MS = 2000;

/** Whether the process has just taken the name of one that was killed while its registration was intact. */
function isReplacement(former: Process, process: Process, nowMs: number): boolean {
  const wasIntact = former.death === 'killed' && former.cutOffs.length === 0 && nowMs < former.life.toMs + START_MS;
  return wasIntact && former.name === process.name && !isSupervised(process);
}

export function judgeFlicker(world: World): void {
  const listed = new Map<string, readonly string[]>();
  const droppedAtMs = new Map<string, number>();
  world.events.on('list changed', (service, endpoints) => {
    const { nowMs, truth } = world;
    const [before = [], after] = [listed.get(service), endpoints.map((each) => `${service} ${keyOf(each)}`)];
    listed.set(service, after);
    for (const key of before) if (!after.includes(key)) droppedAtMs.set(key, nowMs);
    for (const key of after) {
      if (before.includes(key) || nowMs - (droppedAtMs.get(key) ?? -Infinity) > FLICKER_MS) continue;
      const owners = truth.processes.filter((each) => `${service} ${keyOf(each)}` === key);
      const [former, process] = owners.slice(-2);
      if (former === undefined || process === undefined || !isReplacement(former, process, nowMs)) continue;
      const isAfterOutage = truth.outages.some(({ toMs }) => toMs > former.life.toMs - former.ttlMs);
      world.judge(() => {
        if (isAfterOutage && forgives('session-ends')) return;
        throw new Violation('LiveInstance', `the library has dropped ${describeProcess(process)} for a moment`);
      });
    }
  });
}
