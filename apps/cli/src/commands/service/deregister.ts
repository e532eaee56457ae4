import type { Command } from '@commander-js/extra-typings';
import { notes } from '../../command-line/help-text.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { explainMissing, withRegistry } from './with-registry.js';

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
