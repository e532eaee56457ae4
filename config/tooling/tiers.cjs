/**
 * The suites of each tier, in the order in which `.ci/run` runs them, and what CI selects from them. `npm run test:all` ignores the selection.
 *
 * specs      A spec belongs to the first suite whose pattern matches its path.
 * command    Runs the suite, instead of Jest with these specs.
 * place      offline: in its own network, with TMPDIR in memory. online: likewise, but it reaches Maven and npm. disk: online, with
 *            TMPDIR on a real disk. host: as the caller.
 * variables  The environment of every run; `ciVariables` is added in CI.
 * ci         ALL, or for each selected spec ALL or parts of test names. A part that matches no test fails the run.
 */

const ALL = 'all';

/** Specs beside the code that try many damages or random schedules, and are too slow for `npm test`. */
const EXHAUSTIVE = '(?:/znodes|/crash|-storm|-random|-model|plan-properties|-faults)\\.spec\\.ts$';

const suites = [
  {
    name: 'test',
    tier: 'virtual',
    specs: new RegExp(`^(?:libs|apps)/(?!.*${EXHAUSTIVE})|^test/(?:contract|smoke)/`),
    command: 'npm test',
    place: 'offline',
    ci: ALL,
  },
  {
    name: 'exhaustive',
    tier: 'virtual',
    specs: /^(?:libs|apps)\/|^test\/(?:tidy\/|fuzz\/(?!server))/,
    place: 'offline',
    ci: ALL,
  },
  {
    name: 'simulation',
    tier: 'virtual',
    specs: /^test\/simulation\//,
    place: 'offline',
    variables: {
      CORRAL_SIMULATION_SEEDS: 600,
      CORRAL_ROLLOUT_SEEDS: 150,
      CORRAL_INSTANCE_SEEDS: 150,
      CORRAL_TIMELINE_SEEDS: 300,
    },
    ciVariables: {
      CORRAL_SIMULATION_SEEDS: 100,
      CORRAL_SIMULATION_SCHEDULES: 100,
      CORRAL_ROLLOUT_SEEDS: 30,
      CORRAL_INSTANCE_SEEDS: 8,
      CORRAL_TIMELINE_SEEDS: 8,
    },
    ci: ALL,
  },
  {
    name: 'real-disk',
    tier: 'system',
    // In memory a sync takes no time, so a kill never falls into one.
    specs: /^test\/(?:chaos\/crash\/kill-9|compatibility\/)/,
    place: 'disk',
    ciVariables: { CHAOS_CYCLES: 8 },
    ci: {
      'test/chaos/crash/kill-9.spec.ts': ['loses nothing that was acknowledged'],
      'test/compatibility/releases.spec.ts': ALL,
      'test/compatibility/snapshots.spec.ts': ALL,
    },
  },
  {
    name: 'chaos',
    tier: 'system',
    specs: /^test\/(?:chaos|fuzz)\//,
    place: 'offline',
    ciVariables: { CHAOS_SECONDS: 15 },
    ci: {
      'test/chaos/disk/disk-full.spec.ts': ['in the middle of a record'],
      'test/chaos/disk/failing-sync.spec.ts': ['none of the requests that it was to make durable'],
      'test/chaos/ensemble/corrupt-member.spec.ts': ['gives up its leadership'],
      'test/chaos/ensemble/ensemble.spec.ts': ['through kill -9, stops and cuts'],
      'test/chaos/holders/stalled-holder.spec.ts': ['after SIGSTOP and SIGCONT'],
    },
  },
  {
    name: 'e2e',
    tier: 'system',
    specs: /^test\/(?:scenarios\/|e2e\/(?!console\/|guides\/|manual\/examples|quick-start\/))/,
    place: 'offline',
    ciVariables: { CORRAL_SCENARIOS: 'corral' },
    ci: {
      'test/e2e/failover/agent.spec.ts': ['demotes the primary of a killed agent'],
      'test/e2e/held-commands.spec.ts': ['after kill -9 of the holder', 'while the holder is stopped'],
      'test/e2e/manual/reference.spec.ts': ALL,
      'test/e2e/platform/life.spec.ts': ['runs beside the coordinator', 'ends streams and requests properly'],
      'test/e2e/platform/process.spec.ts': ALL,
      'test/e2e/run/presets.spec.ts': ['after bursts of registrations'],
      'test/e2e/run/run.spec.ts': ['through the platform', 'takes the process with it', 'reloads it, drains a backend'],
      'test/e2e/tls.spec.ts': ALL,
      'test/scenarios/nightly-job/report.spec.ts': ALL,
    },
  },
  {
    name: 'apache',
    tier: 'system',
    specs:
      /^test\/interop\/(?:client\/|configuration\/zoo-cfg|demo\/|differential\/(?!secured)|ensemble\/|failover\/|platform\/)/,
    place: 'online',
    ci: {
      'test/interop/differential/differential.spec.ts': ['with every operation', 'with defaults', 'with short ticks'],
      'test/interop/ensemble/fuzzy-snapshot.spec.ts': ALL,
      'test/interop/ensemble/mixed.spec.ts': ['of apache, apache and corral replicates'],
    },
  },
  ...['20.19', '26'].map((version) => ({
    name: `node-${version}`,
    tier: 'system',
    // The oldest Node.js that Corral supports, and that of the image. `.ci/run` installs the versions that are named here.
    command: `PATH=/opt/corral-node-${version}/bin:$PATH; node --version | grep -F v${version}. && npm run -s jest -- --selectProjects smoke`,
    place: 'offline',
    ci: ALL,
  })),
  {
    name: 'manual',
    tier: 'ecosystem',
    specs: /^test\/e2e\//,
    place: 'offline',
    ci: {
      'test/e2e/console/console.spec.ts': ['drains an instance, which consumers notice'],
      'test/e2e/manual/examples.spec.ts': ['docs/run.md work'],
      'test/e2e/quick-start/quick-start.spec.ts': ALL,
    },
  },
  {
    name: 'databases',
    tier: 'ecosystem',
    specs: /^test\/databases\//,
    place: 'offline',
    ci: {
      'test/databases/production.spec.ts': ['is adopted', 'break the archive', 'is restored in full'],
      'test/databases/supervision.spec.ts': ['claims no position for a restored member'],
      'test/databases/backups.spec.ts': ['has a history file'],
      'test/databases/redis.spec.ts': ['is adopted without a failed write'],
    },
  },
  {
    name: 'mesh',
    tier: 'ecosystem',
    specs: /^test\/interop\/(?:any-process|dns|evacuation|kubernetes|mesh)\//,
    place: 'offline',
    ci: {
      'test/interop/any-process/any-process.spec.ts': ['are found by Prometheus'],
      'test/interop/dns/resolvers.spec.ts': ALL,
      'test/interop/kubernetes/api-server.spec.ts': ['installs as the manual says'],
      'test/interop/mesh/mesh.spec.ts': ['takes an instance out that drains', 'fails no request of'],
      'test/interop/mesh/token-file.spec.ts': ['run --mesh'],
    },
  },
  {
    name: 'published',
    tier: 'ecosystem',
    command: 'test/interop/published/run.sh $CLASSES',
    place: 'online',
    variables: { CLASSES: '--all', WORK: '/tmp/corral-published-tests' },
    ciVariables: { CLASSES: 'TestInterProcessMutex#testReentrantSingleLock MultiOperationTest#testCreate' },
    ci: ALL,
  },
  {
    name: 'secured',
    tier: 'ecosystem',
    specs: /^test\/interop\/differential\/secured/,
    place: 'online',
    // The ZooKeeper 3.9 that the previous suite has downloaded.
    variables: { CORRAL_ZOOKEEPER_JARS: '/tmp/corral-published-tests/jars' },
    ci: ALL,
  },
  {
    name: 'programs',
    tier: 'ecosystem',
    specs: /^test\/interop\//,
    place: 'online',
    // Compiling Consul takes minutes, so CI has only test/contract/consul.
    variables: { CORRAL_CONSUL: '/tmp/corral-consul' },
    ci: {
      'test/interop/configuration/alerts.spec.ts': ALL,
      'test/interop/documents/round-trip.spec.ts': ['in the format dotenv is', 'in YAML'],
      'test/interop/foreign/c-client.spec.ts': ALL,
      'test/interop/foreign/kazoo-ensemble.spec.ts': ['reconfigure through a follower'],
      'test/interop/foreign/spring.spec.ts': ['Spring Boot 4.0'],
      'test/interop/network/chart.spec.ts': ALL,
      'test/interop/projects/kafka/kafka.spec.ts': ['creates replicated topics', 'when the leader is killed'],
    },
  },
  {
    name: 'packages',
    tier: 'ecosystem',
    specs: /^test\/packages\//,
    // The installed projects take gigabytes.
    place: 'host',
    ci: {
      'test/packages/installers.spec.ts': [
        'pnpm add of the tarballs into an empty folder runs a server',
        'pnpm add of the tarballs into an empty folder gives the CommonJS build',
      ],
    },
  },
];

module.exports = { ALL, EXHAUSTIVE, suites };
