import { parseArgs } from 'node:util';
import { type Database, titleOf } from './databases.js';
import { cleanUpOnSignals } from './processes.js';
import { drawSchedule, faultsFor, type Plan } from './random-faults.js';

/** Reads `DATABASE SEED COUNT [--fault PATTERN] [--audit-every N]`. Exits if they are wrong or the database is not installed. */
export function readCommandLine(
  databases: readonly Database[],
  auditEvery: number,
): { readonly database: Database; readonly plan: Plan } {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: { fault: { type: 'string', default: '' }, 'audit-every': { type: 'string', default: `${auditEvery}` } },
  });
  const [title, ...numbers] = positionals;
  const [seed = 1, count] = numbers.map(Number);
  const database = databases.find((each) => titleOf(each) === title || each.installation?.version === Number(title));
  if (database === undefined) exit(2, `the first argument must be one of ${databases.map(titleOf).join(', ')}`);
  const missing = database.whyMissing();
  if (missing !== undefined) exit(process.env['CORRAL_REQUIRE_ALL'] === '1' ? 1 : 0, `skipped: ${title}: ${missing}`);
  const names = faultsFor(database, console.log).filter((name) => new RegExp(values.fault).test(name));
  if (names.length === 0) exit(2, `no fault matches "${values.fault}"`);
  cleanUpOnSignals();
  const schedule = drawSchedule(names, seed, count ?? names.length);
  return { database, plan: { seed, schedule, auditEvery: Number(values['audit-every']), keepsEvidence: true } };
}

function exit(code: number, message: string): never {
  console.error(message);
  process.exit(code);
}
