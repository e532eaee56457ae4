/**
 * The one table of who may import whom.
 *
 * dependency-cruiser enforces it, ESLint takes the list of pure packages from it, Jest takes the entry points from it, and
 * test/virtual/tidy holds package.json and tsconfig.json of every package to it. To change a direction, change a row.
 *
 * @typedef {object} Layer
 * @property {'pure' | 'bytes' | 'io' | 'shell' | 'client' | 'module' | 'nest' | 'app'} floor  Pure packages see no Node, no npm package, no clock.
 * @property {string} home        The folder of the package.
 * @property {string[]} mayImport Names of the packages that the shipping code may import.
 * @property {string[]} [typesOf]  Packages that the shipping code may import by `import type` alone, from `tsconfig.web.json`. They may know this one.
 * @property {string[]} npm       Packages from npm that the shipping code may import.
 * @property {string[]} [optionalNpm] Those of them that users install only for what needs them: optional peer dependencies.
 * @property {string[]} [peerNpm] Those of them that the user's program imports too, so that it must have the only copy.
 * @property {string[]} [bundled] Packages from npm that the build puts into static files for browsers. Users do not install them.
 * @property {boolean} [testing]  Whether there is an entry point `testing/index.ts` (`@corral/x/testing`) for fixtures and contract suites.
 * @property {string[]} [entries] Further entry points, `src/NAME.ts`, such as those that a program imports for their effect.
 * @property {boolean} [private]  Whether the package stays out of the registry of npm.
 * @property {boolean} [internal] Whether there is an entry point `src/internal.ts` (`@corral/x/internal`) for Corral's own packages.
 */

/** The folders of `libs`, from the bottom. A package may import from its own wing and from those before it. */
const wings = ['common', 'core', 'modules', 'api', 'services', 'extensions'];

const vocabulary = ['primitives', 'model'];
const pure = [...vocabulary, 'zab', 'znode'];
/** The servers install these packages for server-kit, so that users of the agent need not install them. */
const tracing = ['api', 'core', 'exporter-trace-otlp-http', 'resources', 'sdk-trace'].map(
  (name) => `@opentelemetry/${name}`,
);

/** @type {Record<string, Layer>} */
const layers = {
  primitives: { floor: 'pure', home: 'libs/common/primitives', mayImport: [], npm: [] },
  model: { floor: 'pure', home: 'libs/core/model', mayImport: ['primitives'], npm: [] },
  zab: { floor: 'pure', home: 'libs/core/zab', mayImport: ['primitives'], npm: [], testing: true },
  znode: { floor: 'pure', home: 'libs/core/znode', mayImport: vocabulary, npm: [], testing: true },
  wire: { floor: 'bytes', home: 'libs/core/wire', mayImport: [...vocabulary, 'zab'], npm: [], testing: true },
  storage: { floor: 'io', home: 'libs/core/storage', mayImport: [...pure, 'wire'], npm: ['lmdb'] },
  'storage-memory': { floor: 'io', home: 'libs/core/storage-memory', mayImport: pure, npm: [], private: true },
  net: { floor: 'io', home: 'libs/core/net', mayImport: [...pure, 'wire'], npm: ['node-forge'] },
  member: { floor: 'shell', home: 'libs/core/member', mayImport: [...pure, 'wire'], npm: [], testing: true },
  client: {
    floor: 'client',
    home: 'libs/core/client',
    mayImport: ['primitives', 'model', 'wire', 'timing'],
    npm: [],
    testing: true,
    internal: true,
  },
  recipes: {
    floor: 'client',
    home: 'libs/modules/recipes',
    mayImport: ['primitives', 'model', 'client', 'timing'],
    npm: [],
    internal: true,
  },
  presence: {
    floor: 'client',
    home: 'libs/modules/presence',
    mayImport: ['primitives', 'model', 'client', 'recipes', 'timing'],
    npm: [],
  },
  timing: {
    floor: 'client',
    home: 'libs/common/timing',
    mayImport: ['primitives'],
    npm: [],
  },
  probes: { floor: 'client', home: 'libs/common/probes', mayImport: [], npm: [] },
  registry: {
    floor: 'module',
    home: 'libs/modules/registry',
    mayImport: ['primitives', 'model', 'client', 'recipes', 'presence', 'probes', 'timing'],
    npm: [],
    internal: true,
    testing: true,
  },
  'live-config': {
    floor: 'module',
    home: 'libs/modules/live-config',
    // The console applies the rules for secrets and flags in a browser, so those files must load without the rest.
    entries: ['flag-settings', 'secret-names'],
    mayImport: ['primitives', 'model', 'client', 'recipes', 'presence', 'mesh', 'timing'],
    npm: ['ajv', 'ajv-formats', 'diff', 'dotenv', 're2js', 'smol-toml', 'yaml'],
    internal: true,
    testing: true,
  },
  failover: {
    floor: 'module',
    home: 'libs/modules/failover',
    mayImport: ['primitives', 'model', 'client', 'recipes', 'probes', 'timing'],
    npm: [],
    internal: true,
  },
  sharding: {
    floor: 'module',
    home: 'libs/modules/sharding',
    mayImport: ['primitives', 'model', 'client', 'recipes', 'presence', 'timing'],
    npm: [],
    internal: true,
  },
  identity: {
    floor: 'module',
    home: 'libs/extensions/identity',
    mayImport: ['primitives', 'client', 'recipes', 'timing'],
    npm: ['@peculiar/x509', 'reflect-metadata'],
    internal: true,
  },
  mesh: { floor: 'pure', home: 'libs/modules/mesh', mayImport: [], npm: [] },
  'platform-client': {
    floor: 'client',
    home: 'libs/api/platform-client',
    mayImport: ['primitives'],
    npm: ['eventsource-parser', 'ws'],
  },
  api: {
    floor: 'app',
    home: 'libs/api/api',
    mayImport: [
      ...vocabulary,
      'client',
      'recipes',
      'presence',
      'registry',
      'live-config',
      'failover',
      'sharding',
      'platform-client',
      'timing',
    ],
    npm: ['class-validator'],
    internal: true,
  },
  serving: {
    floor: 'app',
    home: 'libs/api/serving',
    mayImport: [
      'primitives',
      'timing',
      'model',
      'client',
      'recipes',
      'presence',
      'registry',
      'live-config',
      'failover',
      'probes',
      'api',
    ],
    npm: [],
    testing: true,
    entries: ['rules'],
  },
  consul: {
    floor: 'app',
    home: 'libs/extensions/consul',
    mayImport: ['primitives', 'client', 'recipes', 'registry', 'live-config', 'failover', 'api', 'timing', 'serving'],
    npm: ['@nestjs/common', 'pino'],
  },
  xds: {
    floor: 'app',
    home: 'libs/extensions/xds',
    mayImport: ['primitives', 'client', 'registry', 'live-config', 'failover', 'mesh', 'api', 'timing', 'serving'],
    npm: ['@grpc/grpc-js', '@grpc/proto-loader'],
  },
  importers: {
    floor: 'app',
    home: 'libs/extensions/importers',
    mayImport: ['primitives', 'timing', 'model', 'client', 'live-config', 'consul'],
    npm: ['@exodus/bytes', 'yaml'],
  },
  sdk: {
    floor: 'app',
    home: 'libs/services/sdk',
    mayImport: [
      'primitives',
      'client',
      'recipes',
      'registry',
      'live-config',
      'failover',
      'sharding',
      'platform-client',
      'api',
      'timing',
    ],
    npm: ['@standard-schema/spec'],
    entries: ['env', 'restart'],
    testing: true,
    internal: true,
  },
  run: {
    floor: 'app',
    home: 'libs/services/run',
    mayImport: [
      'primitives',
      'timing',
      'client',
      'recipes',
      'probes',
      'registry',
      'live-config',
      'failover',
      'api',
      'sdk',
    ],
    npm: ['http-parser-js', 'koffi', 'liquidjs'],
    optionalNpm: ['koffi'],
  },
  agent: {
    floor: 'app',
    home: 'libs/extensions/agent',
    mayImport: ['primitives', 'timing', 'client', 'recipes', 'live-config', 'failover', 'server-kit', 'run'],
    npm: ['prom-client', 'yaml'],
  },
  nest: {
    floor: 'nest',
    home: 'libs/services/nest',
    mayImport: [
      'primitives',
      'model',
      'client',
      'recipes',
      'registry',
      'live-config',
      'failover',
      'sharding',
      'platform-client',
      'api',
      'sdk',
      'timing',
    ],
    npm: [
      '@nestjs/common',
      '@nestjs/core',
      '@nestjs/microservices',
      'class-transformer',
      'class-validator',
      'reflect-metadata',
      'rxjs',
    ],
    optionalNpm: ['@nestjs/microservices'],
    entries: ['env', 'restart'],
    testing: true,
    internal: true,
  },
  openfeature: {
    floor: 'app',
    home: 'libs/services/openfeature',
    mayImport: [],
    npm: ['@openfeature/flagd-core', '@openfeature/server-sdk'],
    peerNpm: ['@openfeature/server-sdk'],
  },
  'server-kit': {
    floor: 'app',
    home: 'libs/common/server-kit',
    mayImport: ['primitives'],
    npm: ['@nestjs/common', ...tracing, 'class-validator', 'yaml'],
    optionalNpm: ['@nestjs/common', ...tracing],
    internal: true,
  },
  console: {
    floor: 'app',
    home: 'apps/console',
    // The console imports only the entry point `rules` of serving, and the generated types of the API.
    mayImport: ['serving'],
    typesOf: ['platform-client'],
    npm: [],
    bundled: [
      '@codemirror/lang-json',
      '@codemirror/lang-yaml',
      '@codemirror/language',
      '@codemirror/legacy-modes',
      '@codemirror/lint',
      '@codemirror/merge',
      '@codemirror/state',
      '@codemirror/view',
      '@lezer/highlight',
      '@mantine/core',
      '@mantine/hooks',
      '@mantine/modals',
      '@mantine/notifications',
      '@mantine/spotlight',
      '@mdi/js',
      '@openfeature/flagd-core',
      '@tanstack/react-query',
      '@tanstack/react-virtual',
      'codemirror',
      'eventsource-parser',
      'oidc-client-ts',
      'react',
      'react-dom',
      'uplot',
      'wouter',
      'yaml',
    ],
  },
  platform: {
    floor: 'app',
    home: 'apps/platform',
    testing: true,
    internal: true,
    mayImport: [
      'primitives',
      'model',
      'net',
      'server-kit',
      'client',
      'recipes',
      'presence',
      'registry',
      'live-config',
      'failover',
      'sharding',
      'identity',
      'mesh',
      'xds',
      'consul',
      'api',
      'console',
      'timing',
      'serving',
      'importers',
    ],
    npm: [
      '@fastify/static',
      '@grpc/grpc-js',
      '@grpc/proto-loader',
      '@nestjs/common',
      '@nestjs/core',
      '@nestjs/microservices',
      '@nestjs/platform-fastify',
      '@nestjs/swagger',
      ...tracing,
      '@opentelemetry/context-async-hooks',
      'class-validator',
      'dns-packet',
      'fastify',
      'jose',
      'pino',
      'prom-client',
      'reflect-metadata',
      'rxjs',
      'ws',
      'yaml',
    ],
  },
  demo: {
    floor: 'app',
    home: 'apps/demo',
    private: true,
    mayImport: ['primitives', 'client', 'recipes', 'registry', 'live-config', 'failover', 'sharding', 'nest'],
    npm: [
      '@nestjs/common',
      '@nestjs/core',
      '@nestjs/microservices',
      '@nestjs/platform-fastify',
      'class-transformer',
      'class-validator',
      'reflect-metadata',
      'rxjs',
    ],
  },
  coordinator: {
    floor: 'app',
    home: 'apps/coordinator',
    mayImport: [...pure, 'wire', 'storage', 'net', 'server-kit', 'member'],
    npm: [
      '@nestjs/common',
      '@nestjs/core',
      '@nestjs/platform-fastify',
      ...tracing,
      'koffi',
      'prom-client',
      'reflect-metadata',
      'rxjs',
      'yaml',
    ],
    optionalNpm: ['koffi'],
  },
  cli: {
    floor: 'app',
    home: 'apps/cli',
    internal: true,
    mayImport: [
      ...pure,
      'wire',
      'storage',
      'net',
      'coordinator',
      'client',
      'recipes',
      'registry',
      'live-config',
      'failover',
      'sharding',
      'identity',
      'mesh',
      'xds',
      'consul',
      'platform',
      'platform-client',
      'api',
      'probes',
      'sdk',
      'agent',
      'timing',
      'run',
      'serving',
      'importers',
    ],
    npm: ['@bomb.sh/tab', '@commander-js/extra-typings', '@exodus/bytes', 'commander', 'luxon', 'yaml'],
  },
};

/** The folders of `src` in the larger packages, from the bottom. A folder may import from itself and from those before it. */
const rooms = {
  'live-config': ['values', 'records', 'rollout', 'plan', 'znodes', 'store', 'controller', 'subscription'],
  platform: ['core', 'transport', 'features', 'protocols'],
};

/** Any test may import these stand-ins for a member and a platform, in addition to what its package's row allows. Shipping code may not. */
const fakes = ['storage-memory', 'member', 'serving', 'importers'];

/** Every import specifier of a Corral package, and the source file behind it. */
const entryPoints = Object.fromEntries(
  Object.entries(layers).flatMap(([name, layer]) => [
    [`@corral/${name}`, `${layer.home}/src/index.ts`],
    ...(layer.internal ? [[`@corral/${name}/internal`, `${layer.home}/src/internal.ts`]] : []),
    ...(layer.entries ?? []).map((entry) => [`@corral/${name}/${entry}`, `${layer.home}/src/${entry}.ts`]),
    ...(layer.testing ? [[`@corral/${name}/testing`, `${layer.home}/testing/index.ts`]] : []),
  ]),
);

/** The height of a package's wing. The applications stand above all wings. */
const heightOf = ({ home }) => (home.startsWith('apps/') ? wings.length : wings.indexOf(home.split('/')[1]));

// Every tool loads this table, so a row that points upwards stops them all.
for (const [name, layer] of Object.entries(layers)) {
  if (heightOf(layer) < 0) throw new Error(`${layer.home} is in no wing; move it into one of ${wings.join(', ')}`);
  const above = layer.mayImport.find((other) => heightOf(layers[other]) > heightOf(layer));
  if (above !== undefined) {
    throw new Error(`${name} may not import ${above}, whose wing is above its own; the order is ${wings.join(', ')}`);
  }
}

module.exports = { layers, wings, rooms, fakes, entryPoints };
