/**
 * The parts of `npm run check` and `npm run generate`. Each runs all its parts in order, or only those that are named, as in
 * `npm run check -- lint`. The first part that fails ends the run.
 */

const { spawnSync } = require('node:child_process');

const COMPILE = 'npm run -s compile';
const BUILD = 'npm run -s build';
const PICTURES = ['record', 'console-pages', 'incident-pages'];

const tasks = {
  check: {
    parts: {
      types: [BUILD],
      // The types of the whole repository nearly fill Node's default heap of 4 GB, where collecting garbage takes a third of the time.
      lint: ['node --max-old-space-size=8192 node_modules/eslint/bin/eslint.js --max-warnings 0 .'],
      format: ['prettier --check --log-level warn --cache .'],
      imports: ['depcruise --config config/tooling/dependency-cruiser.cjs libs apps test'],
    },
  },
  generate: {
    parts: {
      'proto-types': ['node config/tooling/proto-types.js'],
      'client-types': [
        COMPILE,
        'node config/tooling/response-schemas.js',
        `${COMPILE} -- apps/platform`,
        'node config/tooling/openapi-types.js',
      ],
      docs: [BUILD, 'node test/dist/system/e2e/reference/write-reference.js'],
    },
    // These differ in every run, and the pictures need a browser.
    onlyIfNamed: {
      fixtures: ['CORRAL_WRITE_FIXTURES=1 npm run -s suite -- compatibility stored/fixtures'],
      pictures: [BUILD, ...PICTURES.map((name) => `node test/dist/ecosystem/manual/picture/${name}.js`)],
    },
  },
};

const [task, ...named] = process.argv.slice(2);
const { parts, onlyIfNamed } = tasks[task];
const known = { ...parts, ...onlyIfNamed };
const unknown = named.find((name) => !Object.hasOwn(known, name));
if (unknown !== undefined) {
  process.stderr.write(`${unknown} is no part of ${task}; choose from: ${Object.keys(known).join(', ')}\n`);
  process.exit(2);
}

for (const command of (named.length > 0 ? named : Object.keys(parts)).flatMap((name) => known[name])) {
  const { status } = spawnSync(command, { shell: true, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}
