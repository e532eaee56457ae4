/**
 * The suites of each tier, in the order in which `.ci/run` runs them, and what CI selects from them. `npm run test:all` ignores the selection.
 * CI selects the specs that guard stored data or access, as far as its 30 minutes allow, and a short case of each other program.
 *
 * name       Also the name of the suite's folder, `test/<tier>/<name>`, and of its Jest project. `npm run suite -- NAME` runs it.
 *            The specs beside the code belong to `quick`, or to `slow` if they are named `*.slow.spec.ts`.
 * command    Runs the suite instead of Jest. "$@" holds the arguments of the caller.
 * needsBuild The suite runs built code, as all suites outside the virtual tier do.
 * isQuiet    What the code under test logs is shown only with a test that fails. `console.log` is always shown.
 * timeoutS   Ends a test that hangs, so it is far above what a test needs on a busy machine. The default is 120.
 * place      Where `.ci/run` puts the suite. offline: in its own network, with TMPDIR in memory. macos: likewise, under the conditions of
 *            test/harness/like-macos.sh. online: TMPDIR is in memory, and it reaches Maven and npm. disk: online, with TMPDIR on a real
 *            disk. host: as the caller.
 * variables  The environment of every run; `ciVariables` is added in CI. The caller's own variables override both.
 * ci         ALL, NONE, or for each selected spec ALL or parts of test names. A part that matches no test fails the run.
 */

const ALL = 'all';
const NONE = {};

/** Matches the specs beside the code that are too slow for `npm test`. */
const SLOW = '\\.slow\\.spec\\.ts$';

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
    ciVariables: { CORRAL_SIMULATION_SEEDS: 100, CORRAL_SIMULATION_SCHEDULES: 100 },
    ci: ALL,
  },
  {
    name: 'fleet',
    tier: 'virtual',
    timeoutS: 600,
    place: 'offline',
    variables: { CORRAL_FLEET_SEEDS: 300 },
    ciVariables: { CORRAL_FLEET_SEEDS: 40 },
    ci: ALL,
  },
  {
    name: 'real-disk',
    tier: 'system',
    timeoutS: 600,
    // This suite needs a real disk. In memory a sync takes no time, so a kill would never interrupt one.
    place: 'disk',
    ciVariables: { CHAOS_CYCLES: 8 },
    ci: {
      'test/system/real-disk/kill-9.spec.ts': ['loses nothing that was acknowledged'],
      'test/system/real-disk/verify.spec.ts': ALL,
    },
  },
  {
    name: 'compatibility',
    tier: 'system',
    timeoutS: 300,
    place: 'disk',
    variables: { CORRAL_BEHAVIOUR_SEEDS: 100 },
    ciVariables: { CORRAL_BEHAVIOUR_SEEDS: 10 },
    ci: ALL,
  },
  {
    name: 'chaos',
    tier: 'system',
    timeoutS: 600,
    place: 'offline',
    ciVariables: { CHAOS_SECONDS: 15 },
    ci: {
      'test/system/chaos/disk/corrupt-tree.spec.ts': ALL,
      'test/system/chaos/disk/damaged-log.spec.ts': ALL,
      'test/system/chaos/disk/disk-full.spec.ts': ALL,
      'test/system/chaos/disk/failing-sync.spec.ts': ALL,
      'test/system/chaos/disk/small-file-system.spec.ts': ALL,
      'test/system/chaos/ensemble/corrupt-member.spec.ts': ALL,
      'test/system/chaos/ensemble/ensemble.spec.ts': ['through kill -9, stops and cuts'],
      'test/system/chaos/ensemble/full-disk.spec.ts': ALL,
      'test/system/chaos/ensemble/history.spec.ts': ALL,
      'test/system/chaos/ensemble/lost-disk.spec.ts': ALL,
      'test/system/chaos/holders/stalled-holder.spec.ts': ['after SIGSTOP and SIGCONT'],
      'test/system/chaos/hostile/ensemble-ports.spec.ts': ALL,
      'test/system/chaos/hostile/locks-of-zoo-cfg.spec.ts': ALL,
      'test/system/chaos/hostile/platform-ports.spec.ts': [
        'a web page reaches neither port',
        'guessed tokens',
        'do not reach a denied network',
        'the lease of another service',
        'acknowledges only for itself',
        'a rollback changes schemas only',
        'are in the audit log',
      ],
    },
  },
  {
    name: 'e2e',
    tier: 'system',
    place: 'offline',
    ci: {
      'test/system/e2e/backup/backup.spec.ts': ALL,
      'test/system/e2e/backup/restore.spec.ts': ALL,
      'test/system/e2e/certificates.spec.ts': ALL,
      'test/system/e2e/failover/agent.spec.ts': ['demotes the primary of a killed agent'],
      'test/system/e2e/held-commands.spec.ts': ['after kill -9 of the holder', 'while the holder is stopped'],
      'test/system/e2e/platform/checks-tls.spec.ts': ALL,
      'test/system/e2e/platform/closed-tree.spec.ts': ALL,
      'test/system/e2e/platform/config-secrets.spec.ts': ALL,
      'test/system/e2e/platform/identity.spec.ts': ALL,
      'test/system/e2e/platform/life.spec.ts': ['runs beside the coordinator', 'ends streams and requests properly'],
      'test/system/e2e/platform/openid.spec.ts': ALL,
      'test/system/e2e/platform/process.spec.ts': ALL,
      'test/system/e2e/production.spec.ts': ALL,
      'test/system/e2e/reference/reference.spec.ts': ALL,
      'test/system/e2e/run/presets.spec.ts': ['after bursts of registrations'],
      'test/system/e2e/run/run.spec.ts': [
        'through the platform',
        'takes the process with it',
        'reloads it, drains a backend',
      ],
      'test/system/e2e/security/core.spec.ts': ALL,
      'test/system/e2e/tls.spec.ts': ALL,
    },
  },
  {
    name: 'scenarios',
    tier: 'system',
    place: 'offline',
    ciVariables: { CORRAL_SCENARIOS: 'corral' },
    ci: {
      'test/system/scenarios/nightly-job/report.spec.ts': ALL,
    },
  },
  {
    name: 'apache',
    tier: 'system',
    timeoutS: 180,
    place: 'online',
    ci: {
      'test/system/apache/client/tls.spec.ts': ALL,
      'test/system/apache/differential/differential.spec.ts': [
        'with every operation',
        'with defaults',
        'with short ticks',
      ],
      'test/system/apache/ensemble/fuzzy-snapshot.spec.ts': ALL,
      'test/system/apache/ensemble/mixed.spec.ts': ['of apache, apache and corral replicates'],
      'test/system/apache/ensemble/tls.spec.ts': ALL,
      'test/system/apache/ensemble/uncommitted-tail.spec.ts': ALL,
    },
  },
  ...['20.19', '26'].map((version) => ({
    name: `node-${version}`,
    tier: 'system',
    // The smoke tests run on the oldest Node.js that Corral supports, and on that of the image. `.ci/run` installs the versions that are
    // named here.
    command: `PATH=/opt/corral-node-${version}/bin:$PATH; node --version | grep -F v${version}. && npm run -s jest -- test/virtual/quick/ "$@"`,
    place: 'offline',
    ci: ALL,
  })),
  {
    name: 'manual',
    tier: 'ecosystem',
    place: 'offline',
    ci: {
      'test/ecosystem/manual/console/console.spec.ts': ['drains an instance, which consumers notice'],
      'test/ecosystem/manual/examples.spec.ts': ['of README.md work', 'docs/guide/run.md work'],
      'test/ecosystem/manual/quick-start/quick-start.spec.ts': ALL,
      'test/ecosystem/manual/released-examples.spec.ts': ['263d0b71 in docs/service-discovery.md'],
    },
  },
  {
    name: 'databases',
    tier: 'ecosystem',
    timeoutS: 300,
    place: 'offline',
    ci: {
      'test/ecosystem/databases/production.spec.ts': ['is adopted', 'break the archive', 'is restored in full'],
      'test/ecosystem/databases/supervision.spec.ts': ['claims no position for a restored member'],
      'test/ecosystem/databases/backups.spec.ts': ['has a history file'],
      'test/ecosystem/databases/outages.spec.ts': [
        'during an outage of the ensemble',
        'during a restart of every agent',
      ],
      'test/ecosystem/databases/redis.spec.ts': ['is adopted without a failed write'],
    },
  },
  {
    name: 'discovery',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'offline',
    ci: {
      'test/ecosystem/discovery/any-process/any-process.spec.ts': ['are found by Prometheus'],
      'test/ecosystem/discovery/dns/resolvers.spec.ts': ALL,
      'test/ecosystem/discovery/kubernetes/api-server.spec.ts': ['installs as the manual says'],
    },
  },
  {
    name: 'mesh',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'offline',
    ci: {
      // The first three tests must be selected together, because each continues with the servers of the one before.
      'test/ecosystem/mesh/authorization.spec.ts': [
        'and then to strict mode',
        'reaches xDS-enabled servers',
        'denies every caller',
        'that the caller cannot forge',
      ],
      'test/ecosystem/mesh/mesh.spec.ts': ['takes an instance out that drains', 'fails no request of'],
      'test/ecosystem/mesh/token-file.spec.ts': ['run --mesh'],
    },
  },
  {
    name: 'published',
    tier: 'ecosystem',
    command: 'test/ecosystem/published/run.sh ${*:-$CLASSES}',
    place: 'online',
    variables: { CLASSES: '--all', WORK: '/tmp/corral-published-tests' },
    ciVariables: { CLASSES: 'TestInterProcessMutex#testReentrantSingleLock MultiOperationTest#testCreate' },
    ci: ALL,
  },
  {
    name: 'secured',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'online',
    // This suite uses the ZooKeeper 3.9 that the suite `published` has downloaded.
    variables: { CORRAL_ZOOKEEPER_JARS: '/tmp/corral-published-tests/jars' },
    ci: ALL,
  },
  {
    name: 'programs',
    tier: 'ecosystem',
    timeoutS: 300,
    place: 'online',
    ci: {
      'test/ecosystem/programs/documents/round-trip.spec.ts': ['in the format dotenv is', 'in YAML'],
      'test/ecosystem/programs/foreign/c-client.spec.ts': ALL,
      'test/ecosystem/programs/foreign/export.spec.ts': ALL,
      'test/ecosystem/programs/foreign/kazoo-ensemble.spec.ts': ['reconfigure through a follower'],
      'test/ecosystem/programs/foreign/sasl.spec.ts': ALL,
      'test/ecosystem/programs/foreign/spring.spec.ts': ['Spring Boot 4.0'],
      'test/ecosystem/programs/foreign/tls.spec.ts': ALL,
      'test/ecosystem/programs/monitoring/alerts.spec.ts': ALL,
      'test/ecosystem/programs/network/chart.spec.ts': ALL,
      'test/ecosystem/programs/projects/kafka/kafka.spec.ts': [
        'creates replicated topics',
        'when the leader is killed',
      ],
    },
  },
  {
    name: 'clients',
    tier: 'ecosystem',
    timeoutS: 600,
    place: 'online',
    // Generating and compiling the clients takes minutes.
    ci: {
      'test/ecosystem/clients/generated.spec.ts': ['that the generator accepts'],
      'test/ecosystem/clients/services.spec.ts': ['reject a bad one'],
    },
  },
  {
    name: 'consul',
    tier: 'ecosystem',
    timeoutS: 180,
    place: 'online',
    // Compiling Consul takes minutes, so CI has only the clients that come as packages.
    variables: { CORRAL_CONSUL: '/tmp/corral-consul' },
    ci: { 'test/ecosystem/consul/packaged-clients.spec.ts': ALL },
  },
  {
    name: 'packages',
    tier: 'ecosystem',
    timeoutS: 300,
    // This suite runs on the host, because the installed projects take gigabytes.
    place: 'host',
    ci: {
      'test/ecosystem/packages/installers.spec.ts': [
        'pnpm add of the tarballs into an empty folder runs a server',
        'pnpm add of the tarballs into an empty folder gives the CommonJS build',
      ],
      'test/ecosystem/packages/one-package.spec.ts': ['11.1.18 compiles and runs an HTTP service'],
    },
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
