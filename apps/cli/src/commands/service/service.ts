import { Argument, type Command } from '@commander-js/extra-typings';
import { withinTimeout } from '@corral/client/internal';
import { isLoopback } from '@corral/primitives';
import {
  type CallGraph,
  type InstanceFilter,
  matchesFilter,
  type ServiceCallers,
  type ServiceInstance,
  type ServiceUpdate,
} from '@corral/registry';
import { takesWork } from '@corral/registry/internal';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError, Exit } from '../../command.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import { hostOf } from '../../host/system-host.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { outputOption, show, showEvent } from '../../output/output-option.js';
import { withProcessColumns } from '../../output/process-columns.js';
import { type PlatformOptions, viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../print-lines.js';
import { isAllLocal } from '../run/own-address.js';
import { defineAvailability } from './availability.js';
import { filterOf, metadataFilterOption, tagFilterOption } from './filter-options.js';
import { defineDeregister, defineRegister } from './register.js';
import { defineTop } from './top.js';
import { explainMissing, withRegistry } from './with-registry.js';

/** `corral service list|status|watch|register|drain|…` */
export const service: DefineCommand = (group) => {
  defineList(group);
  defineStatus(group);
  defineCallers(group);
  defineTop(group);
  viaPlatform(group.command('watch'))
    .summary('print instance changes as they happen')
    .argument('<service>', 'its name')
    .addOption(tagFilterOption())
    .addOption(metadataFilterOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service watch pricing'] }))
    .action((name, options) =>
      untilStopped(hostOf(options), (signal) =>
        withRegistry(options, async (registry) => {
          for await (const update of registry.watch({ service: name, ...filterOf(options) }, { signal })) {
            await showEvent(options, update, () => changesIn(update));
          }
        }),
      ),
    );
  defineRegister(group);
  defineDeregister(group);
  defineReport(group);
  defineAvailability(group);
};

const LOCAL_ONLY =
  "the address is loopback, so other hosts, DNS, xDS, Consul's API and healthy=true do not get it; register an address of the network";

function defineList(group: Command): void {
  viaPlatform(group.command('list'))
    .summary('list services with their healthy instances')
    .addOption(tagFilterOption())
    .addOption(metadataFilterOption())
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service list'] }))
    .action(async (options) => {
      const { services } = await withRegistry(options, (registry) => registry.counts({ ...filterOf(options) }));
      await show(options, services, () => [
        ...tableOf([
          ['service', 'healthy', 'instances'],
          ...services.map(({ healthy, instances, localOnly, service }) => [
            service,
            localOnly === undefined ? String(healthy) : `${healthy} (${localOnly} local only)`,
            String(instances),
          ]),
        ]),
        ...(services.some(({ localOnly }) => localOnly !== undefined) ? ['', `local only: ${LOCAL_ONLY}`] : []),
      ]);
    });
}

function defineStatus(group: Command): void {
  viaPlatform(group.command('status'))
    .summary('show the instances of a service')
    .argument('<service>', 'its name')
    .addOption(tagFilterOption())
    .addOption(metadataFilterOption())
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral service status pricing'],
        exitCodes: { 0: 'an instance is healthy', 1: 'no instance is healthy' },
      }),
    )
    .action(async (name, options) => {
      const [all, offered, called] = await withRegistry(options, (registry) =>
        Promise.all([
          registry.instances({ service: name }, { isObserver: true }),
          registry.instances({ service: name, healthy: true }, { isObserver: true }),
          // The instances are still worth showing if the callers cannot be asked, as during an outage.
          options.output === 'table'
            ? withinTimeout(
                { timers: hostOf(options).clock },
                'callers',
                { signal: undefined, timeoutMs: CALLERS_MS_MAX },
                ({ signal }) => registry.callers({ service: name }, { signal }),
              ).catch(() => undefined)
            : undefined,
        ]),
      );
      if (all.length === 0) {
        throw new CommandFailedError(`service ${name} has no instances; "corral service list" shows all services`);
      }
      const instances = matching(all, filterOf(options));
      if (instances.length === 0) throw new CommandFailedError(`no instance of ${name} matches --tag and --metadata`);
      const localOnly = instances.filter(
        (each) => takesWork(each) && isLoopback(each.address) && !offered.some(({ id }) => id === each.id),
      );
      const problems = [
        ...instances.flatMap(problemsOf),
        ...localOnly.map(({ id }) => `${withoutControls(id)} is local only: ${LOCAL_ONLY}`),
        ...setAsideLines(called?.callers ?? []),
      ];
      await show(options, instances, () => [
        ...tableOf(
          withProcessColumns(
            [['instance', 'address', 'status', 'health', 'zone', 'version', 'weight', 'tags'], ...instances.map(rowOf)],
            instances,
          ),
        ),
        ...(problems.length === 0 ? [] : ['', ...problems]),
      ]);
      await warnOfLoopback(all, options);
      if (!instances.some(takesWork)) throw new Exit();
    });
}

const CALLERS_MS_MAX = 2000;

/** Loopback is a fault only among several machines, which shows in the hosts of the instances, or in the address of Corral. */
async function warnOfLoopback(instances: readonly ServiceInstance[], options: PlatformOptions): Promise<void> {
  const local = instances.filter(({ address }) => isLoopback(address));
  if (local.length === 0) return;
  const hosts = new Set(instances.flatMap(({ host }) => host ?? []));
  if (hosts.size < 2 && (await isAllLocal(options))) return;
  const names = withoutControls(local.map(({ id }) => id).join(', '));
  hostOf(options).writeError(
    `corral: warning: callers on other hosts cannot reach a loopback address, which these instances have: ${names}\n`,
  );
}

const rowOf = (instance: ServiceInstance): string[] => [
  instance.id,
  [addressOf(instance), ...Object.entries(instance.ports ?? {}).map(([name, port]) => `${name}=${port}`)].join(','),
  instance.status,
  instance.preserved === true ? 'vanished' : instance.health,
  instance.zone ?? '',
  instance.version ?? '',
  String(instance.weight),
  instance.tags?.join(',') ?? '',
];

/** A line for each check that warns or fails. */
function problemsOf({ checkResults, health, healthReason, id }: ServiceInstance): string[] {
  if (checkResults === undefined) return healthReason === undefined ? [] : [`${id} is ${health}: ${healthReason}`];
  return checkResults
    .filter((result) => result.health === 'failing' || result.health === 'warning')
    .map(
      (result) =>
        `${id}, check ${result.name} is ${result.health}${result.reason === undefined ? '' : `: ${result.reason}`}`,
    );
}

const matching = (instances: readonly ServiceInstance[], filter: InstanceFilter = {}): ServiceInstance[] =>
  instances.filter((instance) => matchesFilter(instance, filter));

const addressOf = ({ address, port, sslPort }: ServiceInstance): string => `${address}:${port ?? sslPort ?? '-'}`;

function changesIn(update: ServiceUpdate): string[] {
  const line = (what: string, instance: ServiceInstance): string =>
    `${what.padEnd(8)}${instance.id}  ${addressOf(instance)}  ${instance.status}  ${instance.health}`;
  if (update.kind === 'full') return update.instances.map((instance) => line('is', instance));
  return [
    ...update.added.map((instance) => line('came', instance)),
    ...update.updated.map((instance) => line('changed', instance)),
    ...update.removed.map((id) => `${'went'.padEnd(8)}${id}`),
  ];
}

/** `corral service callers [SERVICE]` */
function defineCallers(group: Command): void {
  viaPlatform(group.command('callers'))
    .summary('show who calls a service')
    .description(
      'Show the callers of a service, with the revision that each has. Without a service, show who calls whom.',
    )
    .argument('[service]', 'its name')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service callers pricing', 'corral service callers'] }))
    .action(async (service, options) => {
      const found = await withRegistry<CallGraph | ServiceCallers>(options, (registry) =>
        service === undefined ? registry.callGraph() : registry.callers({ service }),
      );
      await show(options, found, () => [
        ...('edges' in found ? graphLines(found) : callerLines(found)),
        ...tableOf(found.gaps.map((gap) => [`there may be others: ${gap}`])),
      ]);
    });
}

function graphLines({ edges }: CallGraph): string[] {
  return tableOf([
    ['from', 'to', 'callers'],
    ...edges.map(({ callers, from = '-', to }) => [from, to, String(callers)]),
  ]);
}

function callerLines({ callers, service, total }: ServiceCallers): string[] {
  if (total === 0) return [`no caller of ${service} is known`];
  const rows = callers.map(({ confirms, host = '-', kind, name, revision = '-', service: own = '-', state }) => [
    ...[name, kind, own, host, state],
    ...[confirms ? 'yes' : 'no', revision],
  ]);
  const lines = tableOf([['caller', 'kind', 'service', 'host', 'state', 'confirms', 'revision'], ...rows]);
  return [
    ...lines,
    ...(total > callers.length ? [`and ${total - callers.length} more`] : []),
    ...setAsideLines(callers),
  ];
}

/** Returns a line for each instance that callers have set aside. */
function setAsideLines(callers: ServiceCallers['callers']): string[] {
  const reports = callers.flatMap(({ name, setAside = [] }) => setAside.map((each) => ({ ...each, name })));
  const lines = [...new Set(reports.map(({ id }) => id))].map((id) => {
    const all = reports.filter((each) => each.id === id).map(({ name, reason }) => `${name} (${reason})`);
    return [
      `${id} is set aside by ${all.slice(0, 3).join(', ')}${all.length > 3 ? ` and ${all.length - 3} more` : ''}`,
    ];
  });
  return tableOf(lines);
}

const DESCRIPTION = `Report a TTL check of a static instance, or of one with a lease.
The check fails unless the next report comes within its TTL. An instance with a warning still gets calls.`;

/** `corral service report NAME ID CHECK HEALTH` */
function defineReport(group: Command): void {
  viaPlatform(group.command('report'))
    .summary('report a TTL check of an instance')
    .description(DESCRIPTION)
    .argument('<service>', 'its name')
    .argument('<instance>', 'its id')
    .argument('<check>', 'the name of the check')
    .addArgument(new Argument('<health>', 'the result').choices(['passing', 'warning', 'failing'] as const))
    .option('--reason <text>', 'why it warns or fails')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service report orders-db replica backup passing'] }))
    .action(async (service, id, check, health, options) => {
      const report = { service, id, check, health, reason: options.reason };
      await withRegistry(options, (registry) => registry.reportCheck(report).catch(explainMissing(service, id)));
      await show(options, report, () => [`check ${check} of ${service} ${id} is ${health}`]);
    });
}
