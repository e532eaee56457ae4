import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError, UsageError } from '../../command.js';
import { outputOption, show } from '../../output/output-option.js';
import type { Installation, MemberPlace } from '../../production/production-files.js';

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

/** What to do with the files. */
function nextSteps(directory: string, { members }: Installation, isLocal: boolean): string[] {
  if (!isLocal) {
    return [
      `wrote ${directory}. Next:`,
      '  1. copy member-N/ to its machine, and start it: corral serve corral.yaml',
      '  2. copy platform/ to the machines of the platforms: corral platform platform.yaml',
      '  3. take ca/ offline; it can issue certificates that every port accepts',
    ];
  }
  return [
    `wrote ${directory}. Next, each in a terminal of its own:`,
    ...members.map((_, at) => `  corral serve ${directory}/member-${at + 1}/corral.yaml`),
    `  corral platform ${directory}/platform/platform.yaml`,
    'Then:',
    `  set -a; . ${directory}/operator/env; set +a`,
    '  corral status',
    `  curl --cacert ${directory}/operator/ca.pem -H "Authorization: Bearer $CORRAL_TOKEN" \\`,
    '    https://127.0.0.1:8181/v1/registry/services',
  ];
}

const CONFIG_DIRECTORY = '/etc/corral';
const DATA_DIRECTORY = '/var/lib/corral';
const LOCAL_MEMBER_COUNT = 3;

/** The options of `corral init`. */
interface InstallationOptions {
  readonly members?: string | undefined;
  readonly platforms?: string | undefined;
  readonly services?: string | undefined;
  readonly configDir?: string | undefined;
  readonly dataDir?: string | undefined;
}

/** Which programs run where. Without `members`, all run on this machine. @throws UsageError */
function installationOf(directory: string, options: InstallationOptions): Installation {
  const services = options.services === undefined ? [] : namesOf('services', options.services);
  const taken = services.find((name) => /^(ca|platform|operator|member-\d+)$/.test(name));
  if (taken !== undefined) throw new UsageError(`--services: ${taken} is the name of another directory`);
  if (options.members === undefined) {
    const needsMembers = { platforms: '--platforms', configDir: '--config-dir', dataDir: '--data-dir' } as const;
    for (const [name, flag] of Object.entries(needsMembers)) {
      if (options[name as keyof typeof needsMembers] !== undefined) throw new UsageError(`${flag} needs --members`);
    }
    return {
      members: Array.from({ length: LOCAL_MEMBER_COUNT }, (_, at) => placeOf('127.0.0.1', at)),
      platformHosts: [],
      services,
      listenAddress: '127.0.0.1',
      configDirectoryOf: (name) => join(directory, name),
      dataDirectoryOf: (name) => join(directory, name, 'data'),
    };
  }
  const hosts = namesOf('members', options.members);
  return {
    members: hosts.map((host) => placeOf(host, 0)),
    platformHosts: options.platforms === undefined ? hosts : namesOf('platforms', options.platforms),
    services,
    listenAddress: '0.0.0.0',
    configDirectoryOf: () => resolve(options.configDir ?? CONFIG_DIRECTORY),
    dataDirectoryOf: () => resolve(options.dataDir ?? DATA_DIRECTORY),
  };
}

/** Members of one machine have ports of their own. */
const placeOf = (host: string, at: number): MemberPlace => ({
  host,
  clientPort: 2281 + at,
  quorumPort: 2888 + at,
  electionPort: 3888 + at,
  adminPort: 8180 + 100 * at,
});

function namesOf(option: string, text: string): string[] {
  const hosts = text.split(',').map((host) => host.trim());
  if (
    !hosts.every((host) => /^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(host)) ||
    new Set(hosts).size < hosts.length
  ) {
    throw new UsageError(
      `--${option} takes names with commas between them, each once, such as a1,a2; not ${JSON.stringify(text)}`,
    );
  }
  return hosts;
}
