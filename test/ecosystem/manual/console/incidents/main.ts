/** `npm run incident [-- NAME]`: stages an incident among 500 services. It tells which one only when it is stopped. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { INCIDENTS, IncidentStage } from './incident-stage.js';
import { callersOf, HOSTS, SHOP } from './shop.js';

/** Sets the incident apart from the start. */
const CALM_MS = 15_000;

const pick = <T>(choices: readonly T[]): T => choices[randomInt(choices.length)]!;
const name = process.argv[2] ?? pick(INCIDENTS);
const incident = INCIDENTS.find((each) => each === name);
if (incident === undefined) {
  console.error(`there is no incident "${name}"; choose one of ${INCIDENTS.join(', ')}, or none for a random one`);
  process.exit(2);
}

const stage = new IncidentStage();
try {
  console.log('Staging an incident. This takes about a minute.');
  await stage.start(500);
  await sleep(CALM_MS);
  const called = Object.keys(SHOP).filter((service) => callersOf(service).length > 0);
  const solution = await stage.cause(incident, pick(called), pick(HOSTS));
  console.log(`Open ${stage.url}/ and find out: what broke, what changed before, and who was affected?`);
  console.log(`Ctrl-C, or kill ${process.pid}, prints the solution and stops everything.`);
  process.once('exit', () => console.log(`\n${solution}`));
  await new Promise((resolve) => process.on('SIGINT', resolve).on('SIGTERM', resolve));
} finally {
  await stage.stop();
}
