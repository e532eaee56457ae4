// Times reverts, references, templates, jobs and flags through the CLI and the API, at a usual size and at ten times that. The rival of
// each figure is the usual size, so a ratio above 10 shows work that grows faster than its input. ONLY: revert, plan, rotation, …
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { alternate, cli, corral, cpuUs, dir, repeat, rounds, row, timeCommand, wants, write } from './lib.mjs';

const GROWTH_GOAL = { kind: 'ratio-at-most', bound: 10 };
const EXIT_HAS_CHANGES = 3;

const server = await corral();
let counter = 0;
const next = () => (counter += 1);
const tableOf = (size, entry) => Object.fromEntries(Array.from({ length: size }, (_, index) => entry(index)));
const scopePath = (scope) => `config/namespaces/${scope.replace('/', '/applications/')}`;
const documentOf = (name, values) => ({ name, format: 'json', content: JSON.stringify(values, undefined, 2) });
const command = (line, exitCode) => timeCommand([process.execPath, cli, ...line.split(' ')], server.env, exitCode);
const share = (namespace) =>
  server.api('POST', `config/namespaces/${namespace}/applications/_defaults/releases`, {
    changes: [documentOf('corral-shared', { DB_PASSWORD: `password-${next()}` })],
  });
/** Each URL refers to the shared password, and to a key of its own whose spelling, such as `1.0`, must be kept. */
function referringDocument(size, host = 'db.internal') {
  const lines = Array.from({ length: size }, (_, index) => [
    `"version${index}": ${index}.0`,
    `"url${index}": "postgres://app:{corral:shared:DB_PASSWORD}@${host}/{corral:ref:version${index}}"`,
  ]);
  return { name: 'main', format: 'json', content: `{\n${lines.flat().join(',\n')}\n}\n` };
}
/** With `force`, a first release does not compare its name with those of all other applications, which would double the set-up. */
const addApplications = (namespace, count, document) =>
  repeat(count, 8, (index) =>
    server.api('POST', `${scopePath(`${namespace}/app-${index}`)}/releases`, { changes: [document], force: true }),
  );

/** A release has changed a tenth of the keys, and a later one has changed another key. */
async function revert(size) {
  const scope = `revert/app-${size}`;
  const valuesOf = (changed, later) => ({
    later,
    ...tableOf(size, (index) => [`key${index}`, index % 10 === 0 ? changed : `value ${index}`]),
  });
  let later = 0;
  await server.publish(scope, valuesOf('first', later));
  const prepare = async () => {
    const changed = `changed ${next()}`;
    const { release } = await server.publish(scope, valuesOf(changed, later));
    later += 1;
    await server.publish(scope, valuesOf(changed, later));
    return release.release;
  };
  return {
    prepare,
    cli: (release) => command(`config revert ${scope} ${release}`),
    api: (release) => server.api('POST', `${scopePath(scope)}/releases`, { changes: [], revert: release }),
  };
}

/** Plans a folder in which each application has references, and one of them and the shared value change. */
async function planFolder(namespace, applications, references) {
  await share(namespace);
  await addApplications(namespace, applications, referringDocument(references));
  const scopes = Array.from({ length: applications }, (_, index) => ({
    application: `app-${index}`,
    documents: [referringDocument(references, index === 0 ? 'other.internal' : undefined)],
  }));
  scopes.push({ documents: [documentOf('corral-shared', { DB_PASSWORD: 'planned' })] });
  for (const { application = '_defaults', documents } of scopes) {
    mkdirSync(join(dir, namespace, application), { recursive: true });
    write(join(namespace, application, `${documents[0].name}.json`), documents[0].content);
  }
  return {
    cli: () => command(`config plan ${namespace} --namespace ${namespace}`, EXIT_HAS_CHANGES),
    api: () => server.api('POST', `config/namespaces/${namespace}/plan`, { scopes }),
  };
}

async function rotation(size) {
  const namespace = `rotation-${size}`;
  await share(namespace);
  await addApplications(namespace, size, referringDocument(1));
  return {
    cli: () => command(`config set ${namespace} DB_PASSWORD=password-${next()} --shared`),
    api: () => share(namespace),
  };
}

/** The template is rendered and verified in the command, so it has no figure for the API. */
async function template(size) {
  const values = tableOf(size, (index) => [`key${index}`, `it's #${index}: "quoted"`]);
  await server.publish(`template/app-${size}`, values);
  const lines = Object.keys(values).map((key) => `${key}: {{ config.${key} }}\n`);
  write(`${size}.liquid`, lines.join(''));
  return { cli: () => command(`run --once --config template/app-${size} --template ${size}.liquid:${next()}.yaml`) };
}

/** Each job has a schedule and has run once. The list has the jobs of all sizes so far. */
let jobCount = 0;
async function jobs(size) {
  await repeat(size - jobCount, 8, async () => {
    const name = `jobs/billing.job-${(jobCount += 1)}`;
    const nowMs = Date.now();
    const run = { process: 'billing-1', host: 'host-1' };
    const limits = { ttlMs: 10_000, attemptsMax: 3, ageMsMax: 60_000 };
    const schedule = { kind: 'interval', intervalMs: 3_600_000, catchesUp: true, isRunnable: true };
    await server.api('POST', `${name}/claims`, { id: `c${next()}`, ...run, ...limits, nowMs, uptimeMs: 0, schedule });
    const outcome = { state: 'finished', attempt: 1, dueAtMs: nowMs, beganAtMs: nowMs, endedAtMs: nowMs };
    await server.api('PUT', `${name}/runs`, { ...run, ...outcome });
  });
  return { cli: () => command('jobs list'), api: () => server.api('GET', 'jobs') };
}

async function flags(size) {
  const scope = `flags/app-${size}`;
  const flag = {
    state: 'ENABLED',
    variants: { on: true, off: false },
    defaultVariant: 'off',
    targeting: { if: [{ '==': [{ var: 'tenant' }, 'acme'] }, 'on', 'off'] },
  };
  await server.publish(scope, { flags: tableOf(size, (index) => [`flag-${index}`, flag]) });
  return { cli: () => command(`flag list ${scope}`), api: () => server.api('GET', `${scopePath(scope)}/keys`) };
}

/** The rotation comes last, because the server goes on looking after its thousands of applications. */
const CASES = [
  { name: 'revert', usual: 500, unit: 'keys', setUp: revert },
  { name: 'plan', usual: 30, unit: 'applications', setUp: (size) => planFolder(`wide-${size}`, size, 10) },
  { name: 'plan', usual: 100, unit: 'references', setUp: (size) => planFolder(`deep-${size}`, 1, size) },
  { name: 'template', usual: 200, unit: 'values', setUp: template },
  { name: 'jobs', usual: 50, unit: 'jobs', setUp: jobs },
  { name: 'flags', usual: 100, unit: 'flags', setUp: flags },
  { name: 'rotation', usual: 300, unit: 'applications', setUp: rotation },
];

/** Returns the medians of each way: the wall time, the server's CPU time, and for a command its own. */
function measure({ prepare, ...ways }) {
  const timed = (way) => async () => {
    const prepared = await prepare?.();
    const beforeUs = cpuUs(server);
    const startMs = performance.now();
    const result = await way(prepared);
    return { wall: performance.now() - startMs, server: (cpuUs(server) - beforeUs) / 1000, own: result.cpu ?? 0 };
  };
  const sides = Object.fromEntries(Object.entries(ways).map(([name, way]) => [name, timed(way)]));
  return alternate(sides, 1, rounds);
}

const FIGURES = [
  ['cli', 'wall', 'CLI, wall'],
  ['cli', 'own', 'CLI, its CPU'],
  ['api', 'wall', 'API, wall'],
  ['api', 'server', "API, server's CPU"],
];
for (const { name, setUp, unit, usual } of CASES.filter((each) => wants(each.name))) {
  const small = await measure(await setUp(usual));
  const large = await measure(await setUp(10 * usual));
  for (const [way, figure, label] of FIGURES.filter(([each]) => each in small)) {
    const title = `${name}, ${10 * usual} ${unit} beside ${usual}: ${label}`;
    row(title, 'ms', large[way][figure], small[way][figure], GROWTH_GOAL);
  }
}
process.exit();
