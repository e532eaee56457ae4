import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import type { ServiceInstance } from '@corral/registry';
import { limits, type OperatorChange, takesWork } from '@corral/registry/internal';
import { notes } from '../../command-line/help-text.js';
import { type OutputOptions, outputOption, show } from '../../output/output-option.js';
import { type PlatformOptions, viaPlatform } from '../../platform/platform-options.js';
import { explainMissing, withRegistry } from './with-registry.js';

const UNTIL = 'This lasts until the process changes it or restarts.';

const STATES = [
  ['drain', 'DRAINING', 'stop sending new work to instances', 'Callers send no new work to the instances.'],
  ['disable', 'DOWN', 'mark instances as down', 'Callers ignore the instances.'],
  ['enable', 'UP', 'mark instances as up', 'Callers send work to the instances.'],
] as const;

/** `corral service drain|disable|enable|weight`: changes of instances that other processes have registered. */
export function defineAvailability(group: Command): void {
  for (const [name, status, summary, effect] of STATES) {
    viaPlatform(group.command(name))
      .aliases(name === 'enable' ? ['undrain'] : [])
      .summary(summary)
      .description(`${effect} ${UNTIL}`)
      .argument('<service>', 'its name')
      .argument('<instances...>', 'their ids, as "corral service status" prints them')
      .addOption(outputOption())
      .addHelpText('after', notes({ examples: [`corral service ${name} pricing pricing-1`] }))
      .action((service, ids, options) => change(options, service, ids, { status }));
  }
  viaPlatform(group.command('weight'))
    .summary('set the weight of an instance')
    .description(`An instance with weight 2 gets twice as many requests as one with weight 1. ${UNTIL}`)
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
    ...changed.map(({ id, status, weight }) => `${id} is ${status}, weight ${String(weight)}`),
    `${String(instances.filter(takesWork).length)} of ${String(instances.length)} instances take work`,
  ]);
}

function parseWeight(text: string): number {
  const weight = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) : NaN;
  if (weight <= limits.weightMax) return weight;
  throw new InvalidArgumentError(`It must be a number from 0 to ${String(limits.weightMax)}.`);
}
