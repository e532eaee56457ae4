/** Reads configuration files through Corral and as their owners do today, and compares every value. See README.md. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@corral/client';
import { startCorral } from '../../../harness/index.js';
import { compare, type Difference } from './differences.js';
import { documentsIn } from './documents.js';
import { readWithCorral, readWithJava } from './readings.js';

const EXAMPLES_MAX = 3;
/** Documents that are published side by side. */
const AT_ONCE = 16;

const [folder] = process.argv.slice(2);
if (folder === undefined) {
  console.error('usage: node test/dist/ecosystem/programs/documents/run.js FOLDER');
  process.exit(2);
}

const copies = mkdtempSync(join(tmpdir(), 'corral-documents-'));
const server = await startCorral({});
const client = await Client.connect(`${server.host}:${server.clientPort}`);
try {
  const found = new Map<string, string[]>();
  const documents = documentsIn(folder, copies);
  const javaReadings = await readWithJava(documents);
  let names = 0;
  for (let from = 0; from < documents.length; from += AT_ONCE) {
    const some = documents.slice(from, from + AT_ONCE);
    const readings = await Promise.all(some.map((document, i) => readWithCorral(client, document, from + i)));
    readings.forEach((reading, i) => {
      const comparison = compare(javaReadings[from + i]!, reading);
      names += comparison.names;
      for (const difference of comparison.differences) add(found, some[i]!.name, difference);
    });
  }
  console.log(`${documents.length} documents, ${names} values compared`);
  for (const [kind, examples] of [...found].sort(([a], [b]) => (a < b ? -1 : 1))) {
    console.log(`\n${examples.length} × ${kind}`);
    for (const example of examples.slice(0, EXAMPLES_MAX)) console.log(`    ${example.slice(0, 200)}`);
  }
} finally {
  await client.close();
  await server.stop();
  rmSync(copies, { recursive: true, force: true });
}

function add(found: Map<string, string[]>, document: string, { kind, example }: Difference): void {
  const examples = found.get(kind) ?? [];
  found.set(kind, examples);
  examples.push(`${document}: ${example}`);
}
