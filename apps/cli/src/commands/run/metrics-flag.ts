import type { RunSettings } from '@corral/run';
import { isIPv6 } from 'node:net';
import { UsageError } from '../../command.js';
import { isUrl, urlOf } from './flag-values.js';
import type { RunFlags } from './run-flags.js';

/** A path is read at the same address as the health check. @throws UsageError */
export function metricsOf(
  { address, check, config, metrics, once, port, requestMetric, service }: RunFlags,
  registered: string,
): RunSettings['metrics'] {
  if (metrics === undefined) return undefined;
  if ((config ?? service) === undefined) throw new UsageError('--metrics requires --config or --service');
  if (once === true) throw new UsageError('--once takes no part in rollouts, so --metrics has no effect');
  if (!isUrl(metrics) && (!/^\/[!-~]*$/.test(metrics) || port === undefined))
    throw new UsageError('--metrics must be a URL, or with --port a path such as /metrics');
  const host = (service ?? address) === undefined ? '127.0.0.1' : registered;
  const url = urlOf(
    '--metrics',
    isUrl(metrics) ? metrics : `http://${isIPv6(host) ? `[${host}]` : host}:${port}${metrics}`,
  );
  const [, metric, statusLabel] = /^([A-Za-z_]\w*)(?::(\w+))?$/.exec(requestMetric ?? '') ?? [];
  if (requestMetric !== undefined && metric === undefined)
    throw new UsageError('--request-metric must be NAME or NAME:LABEL, such as api_calls_total:result');
  const probed = [url, check ?? '']
    .filter((each) => isUrl(each) || each.startsWith('/'))
    .map((each) => new URL(each, url).pathname);
  return { url, metric, statusLabel, ignoredPaths: probed };
}
