/** Code above the libraries takes time as a dependency, so that its rules are tested in virtual time. Only adapters use the process's clock. */

const REMEDY =
  'Take a HostClock and use it instead. An adapter of the operating system belongs in config/tooling/lint-clock.js.';

const sources = [
  'apps/{cli,platform}/src/**/*.ts',
  'libs/*/{agent,api,consul,platform-client,run,serving,xds}/src/**/*.ts',
];

/** They talk to the operating system or to a real network, and a simulation replaces them as a whole. */
const adapters = [
  'apps/platform/src/core/logging/log.ts',
  'apps/platform/src/core/security/key-sources.ts',
  'apps/platform/src/protocols/dns/dns-forwarder.ts',
  'apps/platform/src/serve-platform.ts',
  'apps/cli/src/cluster/{authority,cluster-directory,host/prepare-host,operator/hosts}.ts',
  'apps/cli/src/commands/run/own-address.ts',
  'apps/cli/src/grants/{command-guard,machine-clock,spawn-guard}.ts',
  'apps/cli/src/start/keep-compiled-code.ts',
  'libs/extensions/agent/src/contract/*.ts',
  'libs/extensions/agent/src/drivers/postgres/**/*.ts',
  'libs/extensions/agent/src/tools/*.ts',
  'libs/extensions/agent/src/watchdog*.ts',
  'libs/services/run/src/process/*.ts',
  'libs/services/run/src/upstreams/instance-links.ts',
  'libs/api/platform-client/src/{timers,token-from-file}.ts',
];

/** Parts of the command line that run once, on real disks, terminals and servers. */
const oneShotCommands = [
  'apps/cli/src/{backup,doctor,production,recovery}/**',
  'apps/cli/src/commands/monitoring/{doctor,health}.ts',
  'apps/cli/src/commands/security/token.ts',
  'apps/cli/src/commands/tools/bench.ts',
  'apps/cli/src/completion/ensemble-names.ts',
  'apps/cli/src/output/progress.ts',
];

const TIMERS = '/^(set|clear)(Timeout|Interval|Immediate)$/';

const selectors = [
  "MemberExpression[object.name='Date'][property.name='now']",
  "NewExpression[callee.name='Date'][arguments.length=0]",
  "MemberExpression[object.name='performance'][property.name='now']",
  "MemberExpression[object.name='process'][property.name=/^(hrtime|uptime)$/]",
  "MemberExpression[object.name='AbortSignal'][property.name='timeout']",
  `CallExpression[callee.name=${TIMERS}]`,
  `MemberExpression[object.name='globalThis'][property.name=${TIMERS}]`,
  'ImportDeclaration[source.value=/^(node:)?timers/]',
  "ImportSpecifier[imported.name='systemTimers']",
];

export const clockRules = {
  files: sources,
  ignores: ['**/*.{spec,fake}.ts', ...adapters, ...oneShotCommands],
  rules: { 'no-restricted-syntax': ['error', ...selectors.map((selector) => ({ selector, message: REMEDY }))] },
};
