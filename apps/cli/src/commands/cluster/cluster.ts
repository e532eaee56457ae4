import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { isIP } from 'node:net';
import type * as Operator from '../../cluster/operator/index.js';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { listed } from '../../command-line/parsers.js';
import { CommandFailedError, Exit } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { epochOfAfter } from '../../recovery/new-history.js';

/** `corral cluster init|restore|status|add|delete|name|client|rotate-ca|rotate-token` */
export const cluster: DefineCommand = (group) => {
  defineCreation(group);
  defineHosts(group);
  defineCredentials(group);
  defineIdentity(group);
};

const subcommand = (group: Command, name: string, summary: string, example: string) =>
  group
    .command(name)
    .summary(summary)
    .argument('<dir>', "the operator's directory")
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: [`corral cluster ${name} shop ${example}`.trim()] }));

/** Loads the X.509 library only now, so that help does not wait for it. */
async function open(path: string): Promise<[typeof Operator, Operator.OperatorDirectory]> {
  const operator = await import('../../cluster/operator/index.js');
  return [operator, new operator.OperatorDirectory(path)];
}

function defineCreation(group: Command): void {
  subcommand(group, 'init', 'create a secured cluster', '--hosts a.shop,b.shop,c.shop --name corral.shop')
    .description('Write the keys of a new cluster, and a directory for each of its hosts.')
    .requiredOption('--hosts <hosts>', 'comma-separated names or IP addresses; usually three', hostList)
    .option('--name <names>', 'the DNS name or load balancer by which callers reach any host', hostList)
    .option('--settings <file>', 'settings for every host, such as the schedule of backups')
    .action(async (path, options) => {
      const [operator, directory] = await open(path);
      const directories = await operator.createCluster(directory, options.hosts, options.name ?? [], options.settings);
      await show(options, { directories }, () => [
        ...startLines(directories),
        `Keep ${directory.path} safe: it has the keys, which no backup has.`,
      ]);
    });
  subcommand(group, 'restore', 'restore a backup onto new hosts', 'backups/ --hosts x.shop,y.shop,z.shop')
    .description('Write a directory with the restored data for each host. The earlier hosts must never run again.')
    .argument('<backup>', 'a backup, or a directory whose newest backup is used')
    .requiredOption('--hosts <hosts>', 'comma-separated names or IP addresses', hostList)
    .option('--after <zxid>', 'continue above this zxid or fencing token')
    .option('--revoked <names>', 'the tokens that were revoked since the backup, or none', listed)
    .option('--rehearse <dir>', 'leave the cluster alone, and make a separate one with this new directory')
    .action(async (path, backup, options) => {
      const [operator, directory] = await open(path);
      const restore = {
        backup,
        hosts: options.hosts,
        afterEpoch: epochOfAfter(options.after),
        revoked: options.revoked,
      };
      const { directories, lines } = await (options.rehearse === undefined
        ? operator.restoreCluster(directory, restore)
        : operator.rehearseRestore(directory, new operator.OperatorDirectory(options.rehearse), restore));
      await show(options, { directories }, () => [...lines, ...startLines(directories)]);
      warnOfClients(operator, directory);
    });
}

function defineHosts(group: Command): void {
  subcommand(group, 'status', 'show the hosts, the CA and the last backup', '')
    .description('Show the cluster. The exit code is 1 while a host does not serve or is still joining.')
    .action(async (path, options) => {
      const [operator, directory] = await open(path);
      const known = await operator.askKnownHosts(directory);
      // A host that answers has the directory's CA, so the cluster has no quorum. Otherwise the attempt to connect finds the cause.
      if (known.some(({ state }) => state !== 'silent') && !known.some(({ state }) => operator.isServing(state))) {
        await show(options, { isHealthy: false, hosts: known }, () => [
          ...tableOf([['host', 'state'], ...known.map(({ host, state }) => [host, state])]),
          ...problemLines(known),
        ]);
        const remedy = known.some(({ problems }) => problems.length > 0)
          ? 'solve the problems that its hosts report'
          : 'start a majority of its hosts, and let them reach each other on ports 2888 and 3888';
        throw new CommandFailedError(`the cluster has no quorum; ${remedy}`);
      }
      const status = await operator.readStatus(directory);
      await show(options, status, () => statusLines(status));
      for (const { instances, platform } of status.unreachedInstances)
        warn(
          withoutControls(
            `the platform at ${platform} cannot reach ${instances.join(', ')}, although another can; check the firewalls between them`,
          ),
        );
      warnOfClients(operator, directory);
      if (operator.isReplacedByHand(directory)) warn(operator.OTHER_TOKEN_WARNING);
      if (!status.isHealthy) throw new Exit();
    });
  subcommand(group, 'add', 'add a host, or replace one', 'd.shop --replace c.shop')
    .description('Write the directory of a new host. Once it is started, it copies the data and becomes a voter.')
    .argument('<host>', 'its name or IP address', hostName)
    .option('--replace <host>', 'the host, dead or alive, that leaves in the same step', hostName)
    .action(async (path, host, options) => {
      const [operator, directory] = await open(path);
      const directories = [await operator.addHost(directory, host, options.replace, warn)];
      await show(options, { directories }, () => startLines(directories));
      warnOfClients(operator, directory);
    });
  subcommand(group, 'delete', 'remove a host without a replacement', 'e.shop')
    .argument('<host>', 'a member, or a host that has not joined yet', hostName)
    .action(async (path, host, options) => {
      const [operator, directory] = await open(path);
      const isRemoved = await operator.removeHost(directory, host);
      await show(options, { host, isRemoved }, () => [
        isRemoved
          ? `removed ${host}; stop it, and delete its directory`
          : `${host} is not in the cluster; nothing was changed`,
      ]);
      warnOfClients(operator, directory);
    });
}

function defineCredentials(group: Command): void {
  subcommand(group, 'client', 'admit a program that connects directly', 'orders --failover orders-db')
    .description(
      'Write the certificate and login of a program that connects to the members, such as a failover agent. Repeat it to renew them; options that you omit keep their values.',
    )
    .argument('<name>', 'the client, which may register the service of this name', clientName)
    .option('--config <scopes>', 'the namespaces or NAMESPACE/APPLICATION that it may read', listed)
    .option('--failover <groups>', 'the failover groups that it may use', listed)
    .option('--sharding <groups>', 'the shard groups that it may use', listed)
    .option('--paths <paths>', 'the znodes that it may use', listed)
    .option('--installed-at <dir>', "where its directory will be on the program's machine")
    .option('--delete', 'withdraw its login')
    .action(async (path, name, options) => {
      const [operator, directory] = await open(path);
      if (options.delete === true) {
        await operator.deleteClient(directory, name);
        return show(options, { deleted: name }, () => [`deleted the client ${name}`]);
      }
      const written = await operator.writeClient(directory, name, options, options.installedAt);
      return show(options, { directory: written }, () => [
        `wrote ${written}; start the program with the variables in its file env`,
      ]);
    });
  subcommand(group, 'rotate-ca', 'replace the certificate authority', '')
    .description('Move every host to a new CA while it serves. Callers that know only the old CA keep working.')
    .option('--finish', 'stop accepting client certificates of the old CA')
    .action(async (path, options) => {
      const [operator, directory] = await open(path);
      const isFinished = options.finish === true;
      await (isFinished ? operator.finishRotation : operator.beginRotation)(directory);
      const caFile = directory.pathOf('ca.pem');
      await show(options, { caFile, isFinished }, () => [
        isFinished
          ? `within 10 s, the hosts trust only the new CA; give ${caFile} to your callers`
          : 'every host uses the new CA; renew direct clients with "corral cluster client", and then repeat this with --finish',
      ]);
    });
}

function defineIdentity(group: Command): void {
  subcommand(group, 'name', 'change the names that lead to any host', 'corral.shop')
    .argument(
      '<names>',
      'comma-separated DNS names or addresses; list the present ones too, until no caller uses them',
      hostList,
    )
    .action(async (path, names, options) => {
      const [operator, directory] = await open(path);
      await operator.setNames(directory, names);
      await show(options, { names }, () => [`restart the hosts in turn, so that they answer as ${names.join(', ')}`]);
    });
  subcommand(group, 'rotate-token', "replace the operator's token", '')
    .description(
      'Revoke the token in operator.token on all hosts, and write a new one. It also replaces a token that is lost.',
    )
    .action(async (path, options) => {
      const [operator, directory] = await open(path);
      const lateHosts = await operator.replaceOperatorToken(directory);
      const tokenFile = directory.pathOf('operator.token');
      await show(options, { tokenFile, lateHosts }, () => [
        `wrote ${tokenFile}; update your safe copy of the directory`,
      ]);
      if (lateHosts.length > 0)
        throw new CommandFailedError(
          `${lateHosts.join(', ')} may still accept the old token, which is now in previous.token; a host follows once it serves and can write its tokens.yaml`,
        );
    });
}

const warn = (text: string): void => console.error(`corral: ${text}`);

function warnOfClients(operator: typeof Operator, directory: Operator.OperatorDirectory): void {
  for (const name of operator.outdatedClients(directory.readCluster())) {
    warn(
      `the client ${name} lists a former host, and may not find the cluster at its next start; ` +
        `once the cluster is whole, run "corral cluster client ${directory.path} ${name}", and copy its directory again`,
    );
  }
}

const startLines = (directories: readonly string[]): string[] => [
  'Copy each directory to its host, and run "corral serve DIRECTORY" there:',
  ...directories.map((path) => `  ${path}`),
];

function problemLines(hosts: readonly Pick<Operator.ClusterStatus['hosts'][number], 'host' | 'problems'>[]): string[] {
  return hosts.flatMap(({ host, problems = [] }) =>
    problems.map(({ cause, remedy }) => `${host}: ${cause}; ${remedy}`),
  );
}

function statusLines({
  caGeneration,
  clients,
  hosts,
  isRotatingCa,
  lastBackup,
  removedHosts,
}: Operator.ClusterStatus): string[] {
  const rows = hosts.map(({ host, replaces, state, version = '' }) => [
    host,
    replaces === undefined ? state : `${state}, to replace ${replaces}`,
    version,
  ]);
  const isMixed = new Set(hosts.flatMap(({ version }) => version ?? [])).size > 1;
  return [
    ...tableOf([
      ['host', 'state', 'version'],
      ...rows,
      ...removedHosts.map((host) => [host, 'removed, but still running; stop it']),
    ]),
    ...problemLines(hosts),
    '',
    ...(isMixed ? ['the hosts run different versions; finish the upgrade'] : []),
    `CA: number ${caGeneration}${isRotatingCa ? '; the one before is trusted until "corral cluster rotate-ca --finish"' : ''}`,
    `last checked backup: ${lastBackup ?? 'none yet'}`,
    ...(clients.length === 0 ? [] : [`direct clients: ${clients.join(', ')}`]),
  ];
}

function hostName(text: string): string {
  if (isIP(text) !== 0 || /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/i.test(text)) return text.toLowerCase();
  throw new InvalidArgumentError('A host must be a name or an IP address, without a port.');
}

function hostList(text: string): string[] {
  const hosts = text.split(',').map((each) => hostName(each.trim()));
  if (new Set(hosts).size === hosts.length) return hosts;
  throw new InvalidArgumentError('It must name each host once.');
}

function clientName(text: string): string {
  if (/^[a-z\d][\w.-]{0,63}$/i.test(text) && !/^(?:operator|platform|host-\d+)$/.test(text)) return text;
  throw new InvalidArgumentError('It must be up to 64 of A-Z a-z 0-9 . _ -, and not operator, platform or host-N.');
}
