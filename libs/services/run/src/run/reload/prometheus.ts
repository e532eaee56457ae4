import { LOADED, type Witness } from './witness.js';

const SUCCESSFUL = 'prometheus_config_last_reload_successful';
const LOADED_AT = 'prometheus_config_last_reload_success_timestamp_seconds';

export function prometheusWitness(readMetrics: (signal: AbortSignal) => Promise<string>): Witness {
  const read = async (signal: AbortSignal): Promise<{ isSuccessful: boolean; loadedAt: number }> => {
    const metrics = await readMetrics(signal);
    const gauge = (name: string): number => {
      const [, value] = new RegExp(`^${name} (\\S+)`, 'm').exec(metrics) ?? [];
      if (value === undefined) throw new Error(`the metric ${name} is missing`);
      return Number(value);
    };
    return { isSuccessful: gauge(SUCCESSFUL) === 1, loadedAt: gauge(LOADED_AT) };
  };
  return async (first) => {
    const before = await read(first);
    // It serves its metrics before its first load.
    if (before.loadedAt === 0) return 'busy';
    return async (_checksum, signal) => {
      const { isSuccessful, loadedAt } = await read(signal);
      if (isSuccessful)
        return loadedAt === before.loadedAt ? { kind: 'absent', reason: `${LOADED_AT} has not changed` } : LOADED;
      return { kind: before.isSuccessful ? 'failed' : 'absent', reason: `${SUCCESSFUL} is 0` };
    };
  };
}
