import type { CommandEntry, CommandTable, DefineCommand } from './command-line/command-table.js';

type Row = readonly [name: string, summary: string, load: () => Promise<DefineCommand>];

const EVERYDAY: readonly Row[] = [
  ['config', 'manage application configuration', async () => (await import('./commands/config/config.js')).config],
  ['flag', 'switch feature flags, and see their use', async () => (await import('./commands/flag/flag.js')).flag],
  [
    'service',
    'list, register and drain service instances',
    async () => (await import('./commands/service/service.js')).service,
  ],
  ['run', 'run, register and configure any process', async () => (await import('./commands/run/run.js')).runCommand],
  ['jobs', 'list, run, pause and stop scheduled jobs', async () => (await import('./commands/jobs/jobs.js')).jobs],
  [
    'timeline',
    'show what happened, in order',
    async () => (await import('./commands/monitoring/timeline.js')).timeline,
  ],
  [
    'context',
    'name environments, and switch between them',
    async () => (await import('./commands/tools/context.js')).context,
  ],
];

const WORK: readonly Row[] = [
  [
    'lane',
    'list, begin, open and end previews of services',
    async () => (await import('./commands/lane/lane.js')).lane,
  ],
  [
    'failover',
    'run, inspect and switch failover groups',
    async () => (await import('./commands/failover/failover.js')).failover,
  ],
  ['shard', 'manage shard groups', async () => (await import('./commands/shard/shard.js')).shard],
  ['evacuate', 'move all work off a host', async () => (await import('./commands/evacuate.js')).evacuateCommand],
  ['may-stop', 'ask if an instance may stop', async () => (await import('./commands/may-stop.js')).mayStopCommand],
];

const CLUSTER: readonly Row[] = [
  ['serve', 'run a server in the foreground', async () => (await import('./commands/servers/serve.js')).serve],
  [
    'cluster',
    'set up a cluster, and replace its hosts',
    async () => (await import('./commands/cluster/cluster.js')).cluster,
  ],
  ['token', 'issue, rotate and revoke tokens', async () => (await import('./commands/security/token.js')).token],
  [
    'status',
    'show the members and platforms of a cluster',
    async () => (await import('./commands/monitoring/status.js')).status,
  ],
  [
    'doctor',
    'check for security and reliability problems',
    async () => (await import('./commands/monitoring/doctor.js')).doctor,
  ],
  ['backup', 'back up a running ensemble', async () => (await import('./commands/stored-data/backup.js')).backup],
  ['restore', 'restore a backup', async () => (await import('./commands/stored-data/restore.js')).restore],
];

const COORDINATION: readonly Row[] = [
  ['lock', 'run a command while holding a lock', async () => (await import('./commands/grants/lock.js')).lock],
  ['elect', 'run a command while being the leader', async () => (await import('./commands/grants/elect.js')).elect],
  [
    'semaphore',
    'run a command while holding a permit',
    async () => (await import('./commands/grants/semaphore.js')).semaphore,
  ],
  ['queue', 'put messages into queues and take them', async () => (await import('./commands/queue/queue.js')).queue],
];

const INTEGRATIONS: readonly Row[] = [
  ['mesh', 'connect Envoy and gRPC to the registry', async () => (await import('./commands/mesh/mesh.js')).mesh],
  ['bridge', 'mirror instances to and from Consul', async () => (await import('./commands/bridge/bridge.js')).bridge],
  [
    'export',
    'write a data directory for ZooKeeper',
    async () => (await import('./commands/stored-data/export.js')).exportCommand,
  ],
];

const ENSEMBLES: readonly Row[] = [
  ['init', 'generate the files of a secured ensemble', async () => (await import('./commands/security/init.js')).init],
  [
    'certificate',
    'issue a certificate from the cluster CA',
    async () => (await import('./commands/security/certificate.js')).certificate,
  ],
  [
    'platform',
    'run a platform on a remote ensemble',
    async () => (await import('./commands/servers/platform.js')).platform,
  ],
  [
    'members',
    'show and change the members of an ensemble',
    async () => (await import('./commands/members/members.js')).members,
  ],
  [
    'recover',
    'recover from permanent quorum loss',
    async () => (await import('./commands/stored-data/recover.js')).recover,
  ],
];

const DIAGNOSIS: readonly Row[] = [
  [
    'health',
    'check if servers and platforms are ready',
    async () => (await import('./commands/monitoring/health.js')).health,
  ],
  [
    'top',
    'show the busiest paths and largest child lists',
    async () => (await import('./commands/monitoring/top.js')).top,
  ],
  [
    'session',
    'list and close the sessions of clients',
    async () => (await import('./commands/monitoring/session.js')).session,
  ],
  [
    'inspect',
    'print the log or the tree on disk',
    async () => (await import('./commands/stored-data/inspect.js')).inspect,
  ],
];

const ZNODES: readonly Row[] = [
  ['ls', "list a znode's children", async () => (await import('./commands/znodes/ls.js')).ls],
  ['get', 'print the data of a znode', async () => (await import('./commands/znodes/get.js')).get],
  ['set', 'change the data of a znode', async () => (await import('./commands/znodes/set.js')).set],
  ['create', 'create a znode', async () => (await import('./commands/znodes/create.js')).create],
  ['delete', 'delete a znode', async () => (await import('./commands/znodes/delete.js')).deleteCommand],
  [
    'stat',
    'print the versions, times and sizes of a znode',
    async () => (await import('./commands/znodes/stat.js')).stat,
  ],
  ['acl', 'show and change permissions', async () => (await import('./commands/acl/acl.js')).acl],
  ['watch', 'print a znode and its changes', async () => (await import('./commands/znodes/watch.js')).watch],
  ['tree', 'print a subtree', async () => (await import('./commands/znodes/tree.js')).tree],
  ['du', 'show the size of subtrees', async () => (await import('./commands/znodes/du.js')).du],
];

const TOOLS: readonly Row[] = [
  ['shell', 'start an interactive shell', async () => (await import('./commands/tools/shell.js')).shell],
  [
    'completion',
    'print a shell completion script',
    async () => (await import('./commands/tools/complete.js')).completion,
  ],
  ['bench', 'benchmark an ensemble', async () => (await import('./commands/tools/bench.js')).bench],
  ['version', 'print the version', async () => (await import('./commands/tools/version.js')).version],
];

const HIDDEN: readonly Row[] = [
  [
    'complete',
    'answer the scripts of corral completion',
    async () => (await import('./commands/tools/complete.js')).complete,
  ],
];

const HEADINGS: readonly (readonly [heading: string | undefined, rows: readonly Row[]])[] = [
  ['Everyday commands:', EVERYDAY],
  ['Databases, shards and hosts:', WORK],
  ['Run a cluster:', CLUSTER],
  ['Coordination in scripts:', COORDINATION],
  ['Integrations:', INTEGRATIONS],
  ['Ensembles from configuration files:', ENSEMBLES],
  ['Diagnosis:', DIAGNOSIS],
  ['Znodes:', ZNODES],
  ['Tools:', TOOLS],
  [undefined, HIDDEN],
];

/** The commands of `corral`. To add one, write a folder or a file below `commands/`, and a row here. */
export const commands: CommandTable = new Map(
  HEADINGS.flatMap(([heading, rows]) =>
    rows.map(([name, summary, load]): [string, CommandEntry] => [name, { heading, summary, load }]),
  ),
);
