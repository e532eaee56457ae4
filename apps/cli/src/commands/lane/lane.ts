import type { Command } from '@commander-js/extra-typings';
import { isProblem, type RegistryApi } from '@corral/api';
import { claimOf, isLaneName, LANE_RULE, placeInLane } from '@corral/primitives';
import type { LaneMember } from '@corral/registry';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError, UsageError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../print-lines.js';
import { withRegistry } from '../service/with-registry.js';

const LANE = 'the name of the lane, such as pr-42';
/** The claim of `add` has this name until a process takes its place. */
const EXPECTED_PROCESS = 'preview';
const PORT_MAX = 65_535;

/** `corral lane list|add|remove|proxy` */
export const lane: DefineCommand = (group) => {
  viaPlatform(group.command('list', { isDefault: true }))
    .summary('list the processes of all lanes (the default)')
    .description('List the processes of all lanes. The calls of a lane fail while none of its processes serves.')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral lane list'] }))
    .action(async (options) => {
      const { members } = await withRegistry(options, (registry) => registry.lanes());
      return show(options, members, () => linesOf(members));
    });
  defineAdd(group);
  viaPlatform(group.command('remove'))
    .summary('end a lane')
    .description('End a lane, so that its requests go to the ordinary instances. Its processes and its profile stay.')
    .argument('<lane>', LANE)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral lane remove pr-42'] }))
    .action(async (name, options) => {
      const removed = await withRegistry(options, (registry) => registry.removeLane({ lane: name }));
      const { services } = removed;
      return show(options, removed, () => [
        services.length === 0 ? `there is no lane ${name}` : `removed lane ${name} from ${services.join(', ')}`,
      ]);
    });
  defineProxy(group);
};

function defineAdd(group: Command): void {
  viaPlatform(group.command('add'))
    .summary('announce the previews of a lane')
    .description('Announce the previews of a lane, so that its calls to these services fail until one serves.')
    .argument('<lane>', LANE)
    .argument('<services...>', 'the services that have changed')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral lane add pr-42 pricing'] }))
    .action(async (name, services, options) => {
      if (!isLaneName(name)) throw new UsageError(`the lane ${LANE_RULE}`);
      await withRegistry(options, async (registry) => {
        for (const service of services) await checkServiceExists(registry, service);
        for (const service of services) {
          const instance = placeInLane({ service, id: EXPECTED_PROCESS }, name);
          await registry.registerStatic(claimOf(instance));
        }
      });
      return show(options, { services }, () => [`added lane ${name} to ${services.join(', ')}`]);
    });
}

/** With a mistyped name, the service that was meant would fall back to the old code. A grant on `lanes` alone cannot see the service. */
async function checkServiceExists(registry: RegistryApi, service: string): Promise<void> {
  const instances = await registry.instances({ service }, { isObserver: true }).catch((error: unknown) => {
    if (!isProblem(error, 'forbidden')) throw error;
  });
  if (instances?.length === 0)
    throw new CommandFailedError(
      `service ${service} has no instance; correct the name, or leave out a new service, which has no old code to fall back to`,
    );
}

function defineProxy(group: Command): void {
  viaPlatform(group.command('proxy'))
    .summary('serve a local port whose requests run in a lane')
    .description(
      'Pass the requests of a browser on to a service, and name the lane in each. It runs until it is stopped.',
    )
    .argument('<lane>', LANE)
    .argument('<service>', 'the service that gets the requests, such as the gateway')
    .option('--port <port>', 'the port on 127.0.0.1', '8042')
    .addHelpText('after', notes({ examples: ['corral lane proxy pr-42 gateway'] }))
    .action(async (name, service, { port: portText, ...options }) => {
      if (!isLaneName(name)) throw new UsageError(`the lane ${LANE_RULE}`);
      const port = /^\d{1,5}$/.test(portText) ? Number(portText) : 0;
      if (port < 1 || port > PORT_MAX) throw new UsageError(`--port must be a number from 1 to ${PORT_MAX}`);
      await (await import('./proxy.js')).serveProxy({ lane: name, port, service }, options);
    });
}

function stateOf({ reason, state }: LaneMember): string {
  if (state === 'missing') return 'crashed or starting';
  return state === 'serving' ? state : `not serving: ${reason}`;
}

function linesOf(members: readonly LaneMember[]): string[] {
  if (members.length === 0) return ['there are no lanes; start a process with CORRAL_LANE to make one'];
  const rows = members.map((member) => {
    const { address, id, lane: name, port, service } = member;
    return [name, service, stateOf(member), id, port === undefined ? address : `${address}:${port}`];
  });
  return tableOf([['lane', 'service', 'state', 'process', 'address'], ...rows]);
}
