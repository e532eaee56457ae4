import { CORRAL_COMMIT, CORRAL_VERSION, ZOOKEEPER_VERSION } from '@corral/coordinator';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { outputOption, show } from '../../output/output-option.js';

/** `corral version` */
export const version: DefineCommand = (command) =>
  command
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral version'] }))
    .action((options) =>
      show(
        options,
        { corral: CORRAL_VERSION, zookeeper: ZOOKEEPER_VERSION, node: process.versions.node, commit: CORRAL_COMMIT },
        () => [
          `corral ${CORRAL_VERSION} (protocol of ZooKeeper ${ZOOKEEPER_VERSION}, node ${process.versions.node}, commit ${CORRAL_COMMIT ?? 'unknown'})`,
        ],
      ),
    );
