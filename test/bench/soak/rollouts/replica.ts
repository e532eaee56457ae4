/** A server for `corral run --env` that answers with its variable VERSION. Usage: `replica.js PORT`. */
import { createServer } from 'node:http';
import { type Fault, LATER_MS, OUT_OF_MEMORY } from './faults.js';

const fault = process.env['FAULT'] as Fault;
const version = process.env['VERSION'];
let isHealthy = true;

console.log(`runs ${version}`);
if (fault === 'replica-refuses-to-start') process.exit(1);
setTimeout(() => {
  if (fault === 'replica-crashes-later') process.exit(1);
  if (fault === 'replica-exits-with-0-later') process.exit(0);
  if (fault === 'replica-kills-its-supervisor') console.log(OUT_OF_MEMORY);
  if (fault === 'replica-turns-unhealthy') isHealthy = false;
}, LATER_MS);

createServer((_request, response) => response.writeHead(isHealthy ? 200 : 500).end(version)).listen(
  Number(process.argv[2]),
  '127.0.0.1',
);
