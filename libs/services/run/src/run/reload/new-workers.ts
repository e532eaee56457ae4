import type { ProcessState } from '../../process/inspect-process.js';
import { LOADED, type Witness } from './witness.js';

/**
 * For a master process that forks new workers only when it has accepted a configuration. Unlike its log, they do not depend on that
 * configuration. With `replacesAll`, a new worker proves nothing while an old one runs, because workers are also recycled one by one.
 */
export function newWorkers(inspect: () => ProcessState, { replacesAll }: { readonly replacesAll: boolean }): Witness {
  return async () => {
    const before = inspect();
    if (!before.isReceptive) return 'busy';
    if (before.children.length === 0) throw new Error('the process has no workers');
    const isOld = (pid: number): boolean => before.children.includes(pid);
    return async () => {
      const { children, isReceptive } = inspect();
      if (!isReceptive) return { kind: 'busy', reason: 'the process is still reloading' };
      if (children.every(isOld)) return { kind: 'absent', reason: 'the process has started no new worker' };
      return replacesAll && children.some(isOld) ? { kind: 'busy', reason: 'old workers are still running' } : LOADED;
    };
  };
}
