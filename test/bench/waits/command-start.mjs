// CPU time of commands that only read, as users install them, beside a Node.js script that makes one request. The row of commander is the
// lower bound: it is that script behind a parser with one command.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { alternate, checkout, corral, dir, row, rounds, timeCommand, write } from './lib.mjs';

const RATIO_GOAL = { kind: 'ratio-at-most', bound: 1.25 };
const COMMANDS = ['service list', 'jobs list', 'config list', 'config get shop/web'];

const server = await corral();
await server.publish('shop/web', { port: 8080 });
await server.add('web', 'web-1', '127.0.0.1', 8080);

// The command of a clone first checks that its bundle is current, which the published package does not.
const installed = join(dir, 'installed');
for (const part of ['bin', 'dist/bundle'])
  cpSync(join(checkout, 'apps/cli', part), join(installed, part), { recursive: true });
write('installed/package.json', { type: 'module' });

const request = `require('node:http').get(process.env.CORRAL_URL + '/v1/registry/services', (response) => {
  let text = '';
  response.on('data', (data) => (text += data)).on('end', () => console.log(JSON.parse(text)));
})`;
const parsed = `const program = new (require('commander').Command)();
program.command('list').action(() => ${request});
program.parse();`;

// Node.js reads the certificates of this variable at every start, which would add the same time to both sides and flatter the ratio.
const env = { ...server.env, NODE_EXTRA_CA_CERTS: undefined };
const cpuOf =
  (...words) =>
  async () =>
    (await timeCommand([process.execPath, ...words], env)).cpu;
const sides = {
  bare: cpuOf(write('bare.cjs', request)),
  commander: cpuOf(write('parsed.cjs', parsed), 'list'),
  ...Object.fromEntries(COMMANDS.map((line) => [line, cpuOf(join(installed, 'bin/corral.js'), ...line.split(' '))])),
};
const cpuMs = await alternate(sides, 2, 3 * rounds);
row('commander alone, beside a bare script: CPU', 'ms', cpuMs.commander, cpuMs.bare);
for (const line of COMMANDS) row(`${line}, beside a bare script: CPU`, 'ms', cpuMs[line], cpuMs.bare, RATIO_GOAL);
process.exit();
