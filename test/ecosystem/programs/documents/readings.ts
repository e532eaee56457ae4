/** One document, read by Spring Boot, by java.util.Properties and through Corral. */
import type { Client } from '@corral/client';
import { SpringView } from '@corral/importers';
import { ConfigStore, type ConfigTree, LiveConfigError } from '@corral/live-config';
import { TestProcess } from '../../../harness/test-process.js';
import { compileJava, javaCommand, mavenClassPath } from '../foreign/support/java.js';
import type { FileDocument } from './documents.js';

/** Properties by name, or why there are none. */
export type Reading = ReadonlyMap<string, string> | { readonly refused: string };

/** What Java programs read. */
export interface JavaReadings {
  readonly spring: Reading;
  /** The reading of java.util.Properties, which only a properties document has. */
  readonly java?: Reading;
}

/** What is read through Corral. */
export type CorralReading =
  | { readonly refused: string }
  | {
      /** The values as Node programs and HTTP clients get them. */
      readonly values: ConfigTree;
      /** The properties as programs with Spring Cloud Zookeeper get them. */
      readonly properties: ReadonlyMap<string, string>;
      /** Names that Spring's layout cannot hold, and why. */
      readonly skipped: ReadonlyMap<string, string>;
    };

/** Reads the documents in one Java program, in their order. */
export async function readWithJava(documents: readonly FileDocument[]): Promise<JavaReadings[]> {
  const readings: JavaReadings[] = [];
  const classPath = mavenClassPath('documents');
  const classes = compileJava(['documents'], classPath);
  const { command, arguments: args } = javaCommand(classes, 'documents.SpringReader', [], 0, classPath);
  const program = new TestProcess(command, args, { stdio: 'pipe' });
  program.child.stdin?.end(documents.map(({ path }) => `${path}\n`).join(''));
  await program.ended();
  let found: Record<string, Map<string, string>> = {};
  for (const line of program.lines) {
    if (line !== '') {
      const [reader = '', name = '', value = ''] = line.split('\t').map(unescape);
      (found[reader] ??= new Map()).set(name, value);
      continue;
    }
    const of = (reader: string): Reading => {
      const [refusal] = found[`${reader}-error`] ?? [];
      return refusal === undefined ? (found[reader] ?? new Map()) : { refused: refusal.join(': ') };
    };
    readings.push({ spring: of('spring'), ...(found['java'] === undefined ? {} : { java: of('java') }) });
    found = {};
  }
  return readings;
}

function unescape(text: string): string {
  const letters: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r' };
  return text.replace(/\\(.)/gu, (_all, letter: string) => letters[letter] ?? letter);
}

/** Publishes a document as the only one of an application, and reads what comes of it. */
export async function readWithCorral(client: Client, document: FileDocument, id: number): Promise<CorralReading> {
  const store = new ConfigStore(client, { author: 'documents' });
  const scope = { namespace: 'documents', application: `d${id}` };
  const { format, content } = document;
  try {
    await store.publish({ scope, changes: [{ name: 'main', format, content }], force: true });
  } catch (error) {
    if (error instanceof LiveConfigError) return { refused: error.message };
    throw error;
  }
  const view = new SpringView(client, store, { root: `/documents/${id}` });
  const { skipped } = await view.write(scope);
  return {
    values: (await store.effective(scope)).values,
    properties: await view.read(scope),
    skipped: new Map([...skipped].map(([name, why]) => [name.slice(name.indexOf(': ') + 2), why])),
  };
}
