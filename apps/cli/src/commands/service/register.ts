import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { isTransient, type RegistryApi, type RequestOf } from '@corral/api';
import type { NamedCheckSpec, ServiceInstance } from '@corral/registry';
import { once } from 'node:events';
import { notes } from '../../command-line/command-table.js';
import { durationMs, wholeNumber } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import type { CommandHost } from '../../host/command-host.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { metadataOption, namedPortOption, tagOption } from './filter-options.js';
import { explainMissing, withRegistry } from './with-registry.js';

const DESCRIPTION = `Register an instance for a program that does not do so itself, until Ctrl-C or SIGTERM.
With --static, the command ends at once and the instance stays until "corral service deregister".
With --check-path or --check-tcp, the platforms check its health.`;

/** `corral service register NAME ADDRESS:PORT` */
export function defineRegister(group: Command): void {
  viaPlatform(group.command('register'))
    .summary('register an instance until Ctrl-C, or a static one')
    .description(DESCRIPTION)
    .argument('<service>', 'its name')
    .argument('<address>', 'HOST:PORT, where clients reach the instance')
    .option('--static', 'keep it registered without a process, as for a managed database')
    .option('--id <id>', 'unique in the service; by default random, or HOST:PORT with --static')
    .addOption(namedPortOption())
    .option('--zone <zone>', 'availability zone')
    .addOption(tagOption('a tag of the instance'))
    .addOption(metadataOption('a metadata entry of the instance'))
    .option('--instance-version <text>', 'the version of the program')
    .option('--weight <n>', 'relative share of the load; 1 by default', wholeNumber)
    .option('--check-path <path>', 'healthy if GET on this path succeeds')
    .option('--check-tcp', 'healthy if it accepts connections')
    .option('--check-interval <duration>', "time between checks; by default the platform's setting", durationMs)
    .option(
      '--check-ttl <name=duration>',
      'a check that fails without "corral service report"; repeatable',
      withTtlCheck,
    )
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service register pricing 127.0.0.1:8080 --id pricing-3'] }))
    .action(async (service, place, options) => {
      const { checkInterval: intervalMs, checkPath, checkTcp, id, instanceVersion: version, weight, zone } = options;
      const [, address, port] = /^\[?([^\]]+?)\]?:(\d{1,5})$/.exec(place) ?? [];
      if (address === undefined) throw new UsageError(`an address is HOST:PORT, not ${JSON.stringify(place)}`);
      const probe =
        checkPath !== undefined ? { kind: 'http' as const, path: checkPath } : checkTcp && { kind: 'tcp' as const };
      if (intervalMs !== undefined && probe === undefined)
        throw new UsageError('--check-interval requires --check-path or --check-tcp');
      const check = intervalMs === undefined ? probe : probe && { ...probe, intervalMs };
      const { checkTtl: checks, metadata, namedPort: ports, tag: tags } = options;
      const spec = {
        service,
        address,
        port: Number(port),
        ports,
        id,
        zone,
        version,
        weight,
        check,
        checks,
        tags,
        metadata,
      };
      const report = (instance: ServiceInstance): Promise<void> =>
        show(options, instance, () => [`registered ${service} ${instance.id} at ${place}`]);
      if (options.static === true) {
        const named = { ...spec, id: id ?? `${address}:${spec.port}` };
        await report(await withRegistry(options, (registry) => registry.registerStatic(named)));
      } else {
        const host = hostOf(options);
        await untilStopped(host, (signal) =>
          withRegistry(options, (registry) => keepRegistered(registry, spec, { host, report, signal })),
        );
      }
    });
}

function withTtlCheck(text: string, before: readonly NamedCheckSpec[] = []): readonly NamedCheckSpec[] {
  const at = text.lastIndexOf('=');
  if (at < 1) throw new InvalidArgumentError('It must be NAME=DURATION.');
  return [...before, { name: text.slice(0, at), kind: 'ttl', ttlMs: durationMs(text.slice(at + 1)) }];
}

interface Keeping {
  readonly host: CommandHost;
  readonly report: (instance: ServiceInstance) => Promise<void>;
  readonly signal: AbortSignal;
}

/** Ends with the signal, or with an error that no retry can cure. */
async function keepRegistered(
  registry: RegistryApi,
  spec: RequestOf<RegistryApi['register']>,
  { host, report, signal }: Keeping,
): Promise<void> {
  const denied = new AbortController();
  const onError = (error: unknown): void =>
    isTransient(error)
      ? host.writeError(`corral: failed to renew the registration: ${error.message}\n`)
      : denied.abort(error);
  const registration = await registry.register(spec, { onError, signal });
  await report(registration.instance);
  const ended = AbortSignal.any([signal, denied.signal]);
  if (!ended.aborted) await once(ended, 'abort');
  denied.signal.throwIfAborted();
  await registration.leave();
}

/** `corral service deregister NAME ID` */
export function defineDeregister(group: Command): void {
  viaPlatform(group.command('deregister'))
    .summary('remove a static instance')
    .description(
      'Remove an instance that was registered with --static. Other instances leave when their process stops.',
    )
    .argument('<service>', 'its name')
    .argument('<instance>', 'its id')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service deregister orders-db primary'] }))
    .action(async (service, id, options) => {
      await withRegistry(options, (registry) =>
        registry.deregisterStatic({ service, id }).catch(explainMissing(service, id)),
      );
      await show(options, { service, id }, () => [`deregistered ${service} ${id}`]);
    });
}
