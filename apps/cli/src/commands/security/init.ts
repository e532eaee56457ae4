import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CommandFailedError } from '../../command.js';
import type { DefineCommand } from '../../command-line/command-table.js';
import { notes } from '../../command-line/help-text.js';
import { outputOption, show } from '../../output/output-option.js';
import { CONFIG_DIRECTORY, DATA_DIRECTORY, installationOf } from '../../production/installation.js';
import { nextSteps } from '../../production/next-steps.js';

/** Without it, an earlier run was interrupted. */
const LAST_FILE = 'ca/ca.key';

const DESCRIPTION = `Write a certificate authority, and a directory for each program with its
configuration, certificate and credentials: TLS and authentication on every port.
Copy each directory to its machine, and keep ca/ offline.`;

/** `corral init --production DIR` */
export const init: DefineCommand = (command) =>
  command
    .description(DESCRIPTION)
    .requiredOption('--production <dir>', 'where to write')
    .option('--members <hosts>', 'comma-separated member hosts; by default, three members on this machine')
    .option('--platforms <hosts>', 'hosts of the platforms; those of the members by default')
    .option('--services <names>', 'services that connect to the ensemble: each gets a certificate and an identity')
    .option('--config-dir <path>', `configuration directory on the hosts; ${CONFIG_DIRECTORY} by default`)
    .option('--data-dir <path>', `data directory on the hosts; ${DATA_DIRECTORY} by default`)
    .option('--if-not-exists', 'change nothing if the directory has a configuration already')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: [
          'corral init --production try-out',
          'corral init --production shop --members zk1.shop,zk2.shop,zk3.shop',
        ],
      }),
    )
    .action(async ({ ifNotExists, output, production, ...options }) => {
      const directory = resolve(production);
      if (ifNotExists === true && existsSync(join(directory, LAST_FILE))) {
        return show({ output }, { directory, files: [] }, () => [
          `${directory} has a configuration already; nothing was changed`,
        ]);
      }
      if (existsSync(directory) && readdirSync(directory).length > 0) {
        const advice = 'choose another directory, so that no certificate is lost';
        throw new CommandFailedError(`${directory} is not empty; ${advice}`);
      }
      const installation = installationOf(directory, options);
      const { productionFiles } = await import('../../production/production-files.js');
      const files = await productionFiles(installation);
      for (const { path, text } of files) {
        const file = join(directory, path);
        mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
        writeFileSync(file, text, { mode: 0o600, flag: 'wx' });
      }
      return show({ output }, { directory, files: files.map(({ path }) => path) }, () =>
        nextSteps(directory, installation, options.members === undefined),
      );
    });
