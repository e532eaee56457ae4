import type { Command } from '@commander-js/extra-typings';
import type { NamedTraffic, ServiceTraffic } from '@corral/api';
import { notes } from '../../command-line/command-table.js';
import { CommandFailedError, UsageError } from '../../command.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, show } from '../../output/output-option.js';
import { localPlatformUrl } from '../../platform/local-platform.js';
import { platformUrlsOf, viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../print-lines.js';

const DESCRIPTION = `Show the requests a second, the share that fails, and the median and 95th percentile
of the durations, for each route, job, callee and instance of a service. The instances count only
while someone looks, so the first figures take a few seconds.

On a terminal, the table is live until q or Ctrl-C.`;

const INTERVAL_MS = 2000;
/** A single table waits this many intervals for the instances that have not reported. */
const WAITS_MAX = 5;

/** `corral service top SERVICE` */
export function defineTop(group: Command): void {
  viaPlatform(group.command('top'))
    .summary('show the traffic of a service')
    .description(DESCRIPTION)
    .argument('<service>', 'its name')
    .option('--once', 'print the table once, as without a terminal')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service top pricing', 'corral service top pricing -o json'] }))
    .action(async (service, options) => {
      const urls = platformUrlsOf(options) ?? [(await localPlatformUrl(options)) ?? []].flat();
      if (urls.length === 0) throw new UsageError('a platform collects the traffic; name one with --url or CORRAL_URL');
      const { withPlatform } = await import('../../platform/with-platform.js');
      await withPlatform(urls, options, async (platform) => {
        const read = (): Promise<ServiceTraffic> =>
          platform.request('get', '/v1/registry/services/{service}/traffic', { path: { service } });
        let traffic = await read();
        if (traffic.instanceCount === 0)
          throw new CommandFailedError(`service ${service} has no instances; "corral service list" shows all services`);
        if (options.once !== true && options.output === 'table' && process.stdout.isTTY) {
          const { liveScreen } = await import('../../output/live-screen.js');
          return liveScreen(hostOf(options), INTERVAL_MS, async () => linesOf(await read()));
        }
        for (let count = 0; count < WAITS_MAX && traffic.silent.length > 0; count += 1) {
          await hostOf(options).clock.sleep(INTERVAL_MS);
          traffic = await read();
        }
        return show(options, traffic, () => linesOf(traffic));
      });
    });
}

const timeOf = (ms: number | undefined): string => (ms === undefined ? '-' : ms < 1 ? '<1 ms' : `${ms} ms`);

function linesOf({ calls, instanceCount, instances, routes, silent, total }: ServiceTraffic): string[] {
  const section = (title: string, rows: readonly NamedTraffic[]): string[][] =>
    rows.length === 0
      ? []
      : [
          [title, 'per second', 'failed', 'median', 'p95'],
          ...rows.map(({ failedShare, medianMs, name, p95Ms, perSecond }) => [
            ...[name, String(perSecond), `${Number((failedShare * 100).toPrecision(2))} %`],
            ...[timeOf(medianMs), timeOf(p95Ms)],
          ]),
          [''],
        ];
  return [
    ...tableOf([
      ...section('route', instances.length === 0 ? [] : [{ name: 'all requests', ...total }, ...routes]),
      ...section('calls to', calls),
      ...section('instance', instances),
    ]),
    `${instances.length} of ${instanceCount} instances have reported`,
    ...tableOf(silent.length === 0 ? [] : [[`no report from ${silent.join(', ')}`]]),
  ];
}
