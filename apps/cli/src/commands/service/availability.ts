import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { type ServiceInstance, servingOf } from '@corral/registry';
import { limits, type OperatorChange, takesWork } from '@corral/registry/internal';
import { notes } from '../../command-line/command-table.js';
import { outputOption, type OutputOptions, show } from '../../output/output-option.js';
import { type PlatformOptions, viaPlatform } from '../../platform/platform-options.js';
import { explainMissing, withRegistry } from './with-registry.js';

const UNTIL = 'This lasts until "corral service enable", or until the process restarts.';

const STATES = [
  ['drain', 'DRAINING', 'stop sending new work to instances', `Callers send no new work to the instances. ${UNTIL}`],
  ['disable', 'DOWN', 'mark instances as down', `Callers ignore the instances. ${UNTIL}`],
  [
    'enable',
    'UP',
    'end a drain or a disable',
    'Callers send work to the instances again, as soon as their processes are ready.',
  ],
] as const;

/** `corral service drain|disable|enable|weight`: changes of instances that other processes have registered. */
export function defineAvailability(group: Command): void {
  for (const [name, status, summary, effect] of STATES) {
    viaPlatform(group.command(name))
      .summary(summary)
      .description(effect)
      .argument('<service>', 'its name')
      .argument('<instances...>', 'their ids, as "corral service status" prints them')
      .addOption(outputOption())
      .addHelpText('after', notes({ examples: [`corral service ${name} pricing pricing-1`] }))
      .action((service, ids, options) => change(options, service, ids, { status }));
  }
  viaPlatform(group.command('weight'))
    .summary('set the weight of an instance')
    .description(
      'An instance with weight 2 gets twice as many requests as one with weight 1. This lasts until the process sets its own weight or restarts.',
    )
    .argument('<service>', 'its name')
    .argument('<instance>', 'its id')
    .argument('<weight>', '1 is normal; 0 gets no requests', parseWeight)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral service weight pricing pricing-1 0.5'] }))
    .action((service, id, weight, options) => change(options, service, [id], { weight }));
}

async function change(
  options: OutputOptions & PlatformOptions,
  service: string,
  ids: readonly string[],
  to: OperatorChange,
): Promise<void> {
  const changed: ServiceInstance[] = [];
  const instances = await withRegistry(options, async (registry) => {
    for (const id of new Set(ids)) {
      changed.push(await registry.changeAvailability({ service, id, ...to }).catch(explainMissing(service, id)));
    }
    return registry.instances({ service }, { isObserver: true });
  });
  await show(options, changed, () => [
    ...changed.map((instance) => lineOf(instance, to)),
    `${String(instances.filter(takesWork).length)} of ${String(instances.length)} instances take work`,
  ]);
}

/** An operator who enables an instance expects it to get calls, so the line says why it still gets none. */
function lineOf(instance: ServiceInstance, change: OperatorChange): string {
  const serving = servingOf(instance);
  const why = change.status === 'UP' && !serving.isServing ? `; it gets no calls, because ${serving.reason}` : '';
  return `${instance.id} is ${instance.status}, weight ${String(instance.weight)}${why}`;
}

function parseWeight(text: string): number {
  const weight = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) : NaN;
  if (weight <= limits.weightMax) return weight;
  throw new InvalidArgumentError(`It must be a number from 0 to ${String(limits.weightMax)}.`);
}
