/**
 * These rules for imports are generated from the table in layers.cjs. test/virtual/tidy violates each rule to check that the violation is
 * caught.
 */

const { layers, rooms, fakes } = require('./layers.cjs');

const escape = (text) => text.replace(/[/.\-@]/g, '\\$&');
const anyOf = (texts) => `(${texts.map(escape).join('|')})`;
const homesWhere = (test) =>
  Object.values(layers)
    .filter(test)
    .map((layer) => layer.home);

const everyHome = anyOf(homesWhere(() => true));
const pureHomes = anyOf(homesWhere((layer) => layer.floor === 'pure'));
const bytesHomes = anyOf(homesWhere((layer) => layer.floor === 'bytes'));
// Test code is a spec, a fake beside it (x.fake.ts), a testing entry point, or anything under test/.
const testCode = '(\\.(spec|fake)\\.ts$|^(libs/[^/]+|apps)/[^/]+/testing/|^test/)';
const entryNames = ['index', 'internal', ...Object.values(layers).flatMap((layer) => layer.entries ?? [])];
const ENTRY_POINT = `^(libs/[^/]+|apps)/[^/]+/(src/(${entryNames.join('|')})|testing/index)\\.ts$`;
const NEST_USERS = [
  '^(apps/|libs/api/api/src/contract/input/|libs/extensions/consul/|libs/services/nest/|libs/common/server-kit/|test/system/e2e/(nest|lanes)/|test/virtual/quick/|test/bench/peers/)',
  // These tests run Nest applications that take part in rollouts and evacuations.
  '^test/(virtual/contract/(config/nest\\.suite|nest/[^/]+)|virtual/fleet/corral/processes/nest|bench/soak/rollouts/nest-service|ecosystem/discovery/evacuation/(pricing|slow-starter))\\.ts$',
  // These programs were written against earlier releases.
  '^test/system/compatibility/(applications/)?programs/',
  // The X.509 library that this file uses requires reflect-metadata.
  '^libs/extensions/identity/src/x509\\.ts$',
];
const inNodeModules = (names) => `(^|/)node_modules/${anyOf(names)}(/|$)`;

/** A package may import what its row lists; its tests may import the fakes as well. */
const layerRules = Object.entries(layers).flatMap(([name, layer]) => {
  const allowed = [layer.home, ...[...layer.mayImport, ...(layer.typesOf ?? [])].map((other) => layers[other].home)];
  const allowedInTests = [...allowed, ...fakes.map((fake) => layers[fake].home)];
  const rule = (suffix, from, homes) => ({
    name: `layer-${name}${suffix}`,
    comment: `${layer.home} may import ${layer.mayImport.join(', ') || 'nothing'}; see config/tooling/layers.cjs.`,
    severity: 'error',
    from,
    to: { path: '^(libs|apps)/', pathNot: `^${anyOf(homes)}/` },
  });
  const home = `^${escape(layer.home)}/`;
  return [
    rule('', { path: home, pathNot: testCode }, allowed),
    rule('-tests', { path: `${home}.*(\\.(spec|fake)\\.ts$|/testing/)|${home}testing/` }, allowedInTests),
  ];
});

/** Shipping code uses the npm packages of its row, and no others. */
const npmRules = Object.entries(layers)
  .filter(([, layer]) => layer.floor !== 'pure')
  .map(([name, layer]) => ({ name, home: layer.home, npm: [...layer.npm, ...(layer.bundled ?? [])] }))
  .map(({ name, home, npm }) => ({
    name: `npm-${name}`,
    comment: `${home} ships with ${npm.join(', ') || 'nothing from npm'}; see config/tooling/layers.cjs.`,
    severity: 'error',
    from: { path: `^${escape(home)}/src/`, pathNot: testCode },
    to: { path: 'node_modules/', ...(npm.length > 0 ? { pathNot: inNodeModules(npm) } : {}) },
  }));

/** A package may import only the types of the packages in its `typesOf`, and none of their code. */
const typeRules = Object.entries(layers)
  .filter(([, layer]) => layer.typesOf)
  .map(([name, layer]) => ({
    name: `types-only-${name}`,
    comment: `${layer.home} shares types with ${layer.typesOf.join(', ')}: use \`import type\`.`,
    severity: 'error',
    from: { path: `^${escape(layer.home)}/src/`, pathNot: testCode },
    to: { path: `^${anyOf(layer.typesOf.map((other) => layers[other].home))}/`, dependencyTypesNot: ['type-only'] },
  }));

/** A room imports only from itself and from the rooms below it. */
const roomRules = Object.entries(rooms).flatMap(([name, order]) => {
  const source = `^${escape(layers[name].home)}/src/`;
  return order.map((room, index) => ({
    name: `${name}-${room}`,
    comment: `${room} of ${name} may import ${order.slice(0, index + 1).join(', ')}; see config/tooling/layers.cjs.`,
    severity: 'error',
    from: { path: `${source}${room}/`, pathNot: testCode },
    to: { path: source, pathNot: `${source}${anyOf(order.slice(0, index + 1))}/` },
  }));
});

/** In libs/api/api, `direct/` and `remote/` both import `contract/`, and never each other. */
const apiRules = Object.entries({
  contract: 'direct|remote|release-wait',
  'release-wait': 'direct|remote',
  direct: 'remote',
  remote: 'direct',
}).map(([folder, others]) => ({
  name: `api-${folder}`,
  comment: `libs/api/api/src/${folder} must not import ${others}; see libs/api/api/README.md.`,
  severity: 'error',
  from: { path: `^libs/api/api/src/${folder}/`, pathNot: testCode },
  to: { path: `^libs/api/api/src/(${others})/` },
}));

module.exports = {
  forbidden: [
    ...layerRules,
    ...npmRules,
    ...typeRules,
    ...roomRules,
    ...apiRules,
    {
      name: 'modules-know-no-protocol',
      comment: "Consul's API and the mesh are views of the modules, so a module must be readable without them.",
      severity: 'error',
      // Every ConfigStore rejects invalid traffic policies, also in a program that knows no platform, so that check needs their schema.
      from: {
        path: `^${anyOf(homesWhere((layer) => layer.floor === 'module'))}/`,
        pathNot: '^libs/modules/live-config/src/plan/traffic/',
      },
      to: { path: '^libs/[^/]+/(consul|mesh|xds)/' },
    },
    {
      name: 'replication-is-behind-an-interface',
      comment: 'A stateless group must be readable without the steps of databases: use candidate/managed-database.ts.',
      severity: 'error',
      from: {
        path: '^libs/modules/failover/src/',
        pathNot: [testCode, '/src/(replication/|candidate/failover-group)'],
      },
      to: { path: '^libs/modules/failover/src/replication/' },
    },
    {
      name: 'pure-means-pure',
      comment: 'A pure package imports pure packages: nothing of Node, nothing from npm.',
      severity: 'error',
      from: { path: `^${pureHomes}/src/`, pathNot: testCode },
      to: { dependencyTypes: ['core', 'npm', 'npm-dev', 'npm-optional', 'npm-peer', 'npm-no-pkg', 'npm-unknown'] },
    },
    {
      name: 'bytes-do-no-io',
      comment: 'libs/core/wire turns bytes into records and back; sockets, files and clocks are above it.',
      severity: 'error',
      from: { path: `^${bytesHomes}/src/`, pathNot: testCode },
      to: { dependencyTypes: ['core'], pathNot: '^(node:)?buffer$' },
    },
    {
      name: 'nest-lives-at-the-edges',
      comment: 'NestJS and its companions compose applications; only the Nest and server libraries know them.',
      severity: 'error',
      from: { pathNot: NEST_USERS },
      to: { path: '(^|/)node_modules/(@nestjs/|rxjs/|reflect-metadata/|class-validator/|class-transformer/)' },
    },
    {
      name: 'lmdb-has-one-home',
      comment: 'Only libs/core/storage/src/lmdb knows that the tree is on LMDB.',
      severity: 'error',
      from: { pathNot: '^libs/core/storage/src/lmdb/' },
      to: { path: inNodeModules(['lmdb']) },
    },
    {
      name: 'entry-points-only',
      comment: 'Import another package by its name: src/index.ts, src/internal.ts or testing/index.ts.',
      severity: 'error',
      from: { path: '^(libs/[^/]+|apps)/([^/]+)/' },
      to: { path: `^${everyHome}/`, pathNot: [ENTRY_POINT, '^$1/$2/'] },
    },
    {
      name: 'entry-points-only-from-test',
      comment: 'Tests that span packages import them by name; a test of other files belongs beside the code.',
      severity: 'error',
      from: { path: '^test/' },
      to: { path: `^${everyHome}/`, pathNot: ENTRY_POINT },
    },
    {
      name: 'internal-is-for-siblings',
      comment: 'The demo is written as users write: @corral/x/internal changes without notice and is not for them.',
      severity: 'error',
      from: { path: '^apps/demo/' },
      to: { path: '^(libs/[^/]+|apps)/[^/]+/src/internal\\.ts$' },
    },
    {
      name: 'testing-uses-entry-points',
      comment: 'testing/ is built into dist/testing, from where ../src does not exist: import the package by its name.',
      severity: 'error',
      from: { path: '^(libs/[^/]+|apps)/([^/]+)/testing/' },
      to: { path: '^$1/$2/src/', pathNot: '^$1/$2/src/(index|internal)\\.ts$' },
    },
    {
      name: 'no-cycles',
      comment: 'Two files that need each other are one idea in two places: move what they share below both.',
      severity: 'error',
      from: { pathNot: testCode },
      to: { circular: true },
    },
    {
      name: 'shipping-code-never-imports-test-code',
      comment: 'What ships must work without specs, fixtures and the tools of the tests.',
      severity: 'error',
      from: { path: '^(libs/[^/]+|apps)/[^/]+/src/', pathNot: testCode },
      to: { path: [testCode, inNodeModules(['@jest/globals', 'jest', 'fast-check'])] },
    },
    {
      name: 'no-unresolved',
      comment: 'An import that resolves to nothing slips past every other rule.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    // The programs of that benchmark stand for users' own, and run beside packages that it installs.
    exclude: { path: '(^|/)dist/|^test/bench/waits/programs/' },
    // The aliases are listed one by one from the table, because with wildcards an import can silently fail to resolve.
    webpackConfig: { fileName: `${__dirname}/resolve.cjs` },
    enhancedResolveOptions: { conditionNames: ['import', 'types', 'node', 'default'], exportsFields: ['exports'] },
  },
};
