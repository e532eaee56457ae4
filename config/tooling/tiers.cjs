/**
 * The suites of each tier, and what CI selects from them. CI runs all of the virtual tier, and `npm run test:all` ignores the selection.
 *
 * name       Also the name of the suite's folder, `test/<tier>/<name>`, and of its Jest project. `npm run suite -- NAME` runs it.
 *            The specs beside the code belong to `quick`, or to `slow` if they are named `*.slow.spec.ts`.
 * command    Runs the suite instead of Jest. "$@" holds the arguments of the caller.
 * needsBuild The suite runs built code, as all suites outside the virtual tier do.
 * isQuiet    What the code under test logs is shown only with a test that fails. `console.log` is always shown.
 * timeoutS   Ends a test that hangs, so it is far above what a test needs on a busy machine. The default is 120.
 * place      Where `.ci/run` puts a spec. offline: in its own network, with TMPDIR in memory. macos: likewise, under the conditions of
 *            test/harness/like-macos.sh. online: TMPDIR is in memory, and it reaches Maven and npm. disk: online, with TMPDIR on a real
 *            disk. host: as the caller. The last three share the host's ports and their downloads, so only one such spec runs at a time.
 * variables  The environment of every run; `ciVariables` is added in CI. The caller's own variables override both.
 * ci         ALL, NONE, the selected specs, or `{ except }` with those that are left out. A spec is named by its path below the suite's
 *            folder, without `.spec.ts`. CI runs each spec in full.
 */

const ALL = 'all';
const NONE = [];

/** Matches the specs beside the code that are too slow for `npm test`. */
const SLOW = '\\.slow\\.spec\\.ts$';

/** The Dockerfile's version of Node.js. */
const IMAGE_NODE = '26';

const suites = [
  {
    // This suite is `npm test`.
    name: 'quick',
    tier: 'virtual',
    isQuiet: true,
    needsBuild: true,
    place: 'macos',
    ci: ALL,
  },
  {
    name: 'slow',
    tier: 'virtual',
    isQuiet: true,
    needsBuild: true,
    place: 'macos',
    ci: ALL,
  },
  {
    name: 'contract',
    tier: 'virtual',
    isQuiet: true,
    place: 'macos',
    ci: ALL,
  },
  {
    name: 'tidy',
    tier: 'virtual',
    timeoutS: 180,
    needsBuild: true,
    place: 'offline',
    ci: ALL,
  },
  {
    name: 'fuzz',
    tier: 'virtual',
    timeoutS: 180,
    place: 'offline',
    ci: ALL,
  },
  {
    name: 'simulation',
    tier: 'virtual',
    timeoutS: 600,
    place: 'offline',
    variables: { CORRAL_SIMULATION_SEEDS: 600 },
    ciVariables: { CORRAL_SIMULATION_SEEDS: 100, CORRAL_SIMULATION_SCHEDULES: 25 },
    ci: ALL,
  },
  {
    name: 'fleet',
    tier: 'virtual',
    timeoutS: 600,
    place: 'offline',
    variables: { CORRAL_FLEET_SEEDS: 300 },
    ciVariables: { CORRAL_FLEET_SEEDS: 20 },
    ci: ALL,
  },
  {
    name: 'real-disk',
    tier: 'system',
    timeoutS: 600,
    // This suite needs a real disk. In memory a sync takes no time, so a kill would never interrupt one.
    place: 'disk',
    ciVariables: { CHAOS_CYCLES: 8 },
    ci: ['kill-9', 'verify'],
  },
  {
    name: 'compatibility',
    tier: 'system',
    timeoutS: 300,
    place: 'disk',
    // CI leaves out the fixtures of 0.5.0, because those of 0.6.0 have each kind of its data.
    ciVariables: { CORRAL_APPLICATIONS: 'quick' },
    ci: { except: ['link', 'stored/builds'] },
  },
  {
    name: 'chaos',
    tier: 'system',
    timeoutS: 600,
    place: 'offline',
    ciVariables: { CHAOS_SECONDS: 15 },
    ci: [
      'disk/corrupt-tree',
      'disk/damaged-log',
      'disk/disk-full',
      'disk/failing-sync',
      'disk/small-file-system',
      'ensemble/corrupt-member',
      'ensemble/ensemble',
      'ensemble/history',
      'ensemble/lost-disk',
      'holders/stalled-holder',
      'hostile/ensemble-ports',
      'hostile/locks-of-zoo-cfg',
    ],
  },
  {
    name: 'e2e',
    tier: 'system',
    place: 'offline',
    ci: [
      'backup/backup',
      'backup/restore',
      'certificates',
      'failover/agent',
      'held-commands',
      'nest/jobs',
      'platform/closed-tree',
      'platform/config-secrets',
      'platform/identity',
      'platform/openid',
      'production',
      'security/core',
      'tls',
    ],
  },
  {
    name: 'scenarios',
    tier: 'system',
    place: 'offline',
    ci: NONE,
  },
  {
    name: 'apache',
    tier: 'system',
    timeoutS: 180,
    place: 'online',
    ci: ['ensemble/uncommitted-tail'],
  },
  ...['20.19', IMAGE_NODE].map((version) => ({
    name: `node-${version}`,
    tier: 'system',
    // The smoke tests and the comparison of the wrappers run on the oldest Node.js that Corral supports, and on that of the image.
    // `.ci/run` installs the versions that are named here.
    command: `PATH=/opt/corral-node-${version}/bin:$PATH; node --version | grep -F v${version}. && npm run -s jest -- $SPECS "$@"`,
    place: 'offline',
    variables: { SPECS: 'test/virtual/quick/ test/system/e2e/wrappers/' },
    ciVariables: { SPECS: 'test/virtual/quick/' },
    ci: version === IMAGE_NODE ? ALL : NONE,
  })),
  {
    name: 'mission',
    tier: 'ecosystem',
    timeoutS: 300,
    place: 'online',
    ci: ALL,
  },
  {
    name: 'manual',
    tier: 'ecosystem',
    place: 'offline',
    ci: ['console/console'],
  },
  {
    name: 'databases',
    tier: 'ecosystem',
    timeoutS: 300,
    place: 'offline',
    ci: ['restored-member'],
  },
  {
    name: 'discovery',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'offline',
    ci: NONE,
  },
  {
    name: 'mesh',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'offline',
    ci: NONE,
  },
  {
    name: 'published',
    tier: 'ecosystem',
    command: 'test/ecosystem/published/run.sh ${*:-$CLASSES}',
    place: 'online',
    variables: { CLASSES: '--all', WORK: '/tmp/corral-published-tests' },
    ci: NONE,
  },
  {
    name: 'secured',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'online',
    // This suite uses the ZooKeeper 3.9 that the suite `published` has downloaded.
    variables: { CORRAL_ZOOKEEPER_JARS: '/tmp/corral-published-tests/jars' },
    ci: NONE,
  },
  {
    name: 'programs',
    tier: 'ecosystem',
    timeoutS: 300,
    place: 'online',
    ci: NONE,
  },
  {
    name: 'clients',
    tier: 'ecosystem',
    timeoutS: 600,
    place: 'online',
    ci: NONE,
  },
  {
    name: 'consul',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'online',
    variables: { CORRAL_CONSUL: '/tmp/corral-consul' },
    ci: NONE,
  },
  {
    name: 'microservices',
    tier: 'ecosystem',
    timeoutS: 300,
    place: 'online',
    variables: { CORRAL_KAFKA_JARS: '/tmp/corral-kafka', CORRAL_ELASTICMQ_JARS: '/tmp/corral-elasticmq' },
    ci: NONE,
  },
  {
    name: 'packages',
    tier: 'ecosystem',
    timeoutS: 300,
    // This suite runs on the host, because the installed projects take gigabytes.
    place: 'host',
    ci: NONE,
  },
  {
    name: 'deployment',
    tier: 'ecosystem',
    timeoutS: 300,
    // This suite installs an application too, and takes minutes.
    place: 'host',
    ci: NONE,
  },
];

module.exports = { ALL, NONE, SLOW, suites };
