import { createHash } from 'node:crypto';
import { createContext, Script } from 'node:vm';
import { BoundedCache } from '../background/bounded-cache.js';
import { Pace, workOf } from '../background/pace.js';
import {
  BackgroundTimeoutError,
  runInBackground,
  runWithin,
  type TimeBudget,
} from '../background/run-in-background.js';
import { InvalidInputError, TooLargeError, type ValidationIssue } from '../errors.js';
import { limits } from '../limits.js';
import { compileSchema } from './json-schema.js';
import { APPLICATION_SCHEMA, compileSchemas, type SchemaCheck, schemaIssues } from './schema-check.js';

/** Hashes of schemas that were too slow for the event loop: the next check with them begins in a worker thread. */
const slowSchemas = new BoundedCache<true>(1_000);

/** How long a check may hold up the event loop before it is moved to a worker thread. */
const INLINE_MS_MAX = 50;
/** A longer schema takes too long to compile inline. */
const INLINE_SCHEMA_CHARACTERS_MAX = 4096;
/** A check that took longer in a worker thread is slow by itself. */
const SLOW_MS = 300;

/**
 * Checks documents with their schemas. Nearly all checks take a few milliseconds and run inline. One with a pattern that backtracks, or with very
 * many values, is given up and started again in a worker thread, for as long as the budget lasts.
 */
export async function checkSchemas(check: SchemaCheck, budget: TimeBudget): Promise<readonly ValidationIssue[]> {
  const schemas = JSON.stringify(check.schemas);
  const hash = createHash('sha256').update(schemas).digest('base64');
  const isSlow = slowSchemas.get(hash) === true || schemas.length > INLINE_SCHEMA_CHARACTERS_MAX;
  const issues = isSlow ? undefined : issuesInline(check);
  if (issues !== undefined) return issues;
  const { leftMs } = budget;
  try {
    return (await runInBackground(
      { kind: 'schemas', ...check, scopes: await encodeScopes(check) },
      budget,
    )) as ValidationIssue[];
  } catch (error) {
    if (!(error instanceof BackgroundTimeoutError)) throw error;
    const message = 'cannot be checked with its schema in time: simplify its patterns';
    return [{ document: error.schema ?? APPLICATION_SCHEMA, path: '', message, profiles: [] }];
  } finally {
    // A pause of this process makes any schema look slow once.
    if (leftMs - budget.leftMs > SLOW_MS) slowSchemas.set(hash, true, 1);
  }
}

async function encodeScopes({ scopes }: SchemaCheck): Promise<string[][]> {
  const pace = new Pace();
  const encoded: string[][] = scopes.map(() => []);
  for (const [index, documents] of scopes.entries()) {
    for (const document of documents) {
      await pace.before(workOf('json', document.content));
      encoded[index]!.push(JSON.stringify({ ...document, content: '' }));
    }
  }
  return encoded;
}

/** A new schema as it is stored. Its limits are checked before it is compiled. @throws InvalidInputError | TooLargeError */
export async function checkNewSchema(schema: unknown, field: string, budget: TimeBudget): Promise<string> {
  const text = JSON.stringify(schema) as string | undefined;
  if (text === undefined) throw new InvalidInputError(field, 'must be a JSON Schema: an object or a boolean');
  const sizeBytes = Buffer.byteLength(text);
  if (sizeBytes > limits.schemaBytesMax)
    throw new TooLargeError(`size of ${field} in bytes`, sizeBytes, limits.schemaBytesMax);
  const patternCount = new Set(text.match(/"pattern":"(?:[^"\\]|\\.){0,1000}/gu)).size;
  if (patternCount > limits.schemaPatternsMax)
    throw new TooLargeError(`number of different patterns in ${field}`, patternCount, limits.schemaPatternsMax);
  if (text.length <= INLINE_SCHEMA_CHARACTERS_MAX) compileSchema(schema, field);
  else await runWithin({ kind: 'compile', schema: text, field }, budget, field);
  return text;
}

const context = createContext({ work: () => undefined });
/** Only a script can be stopped from outside, so the check is called from one. */
const script = new Script('work()');

let loadedCompiler: unknown;

/** Returns nothing when the check takes too long. */
function issuesInline(check: SchemaCheck): readonly ValidationIssue[] | undefined {
  // Loads the compiler, which takes its time once and is no fault of the schemas.
  loadedCompiler ??= compileSchemas([['', true]]);
  const before = process.cpuUsage();
  for (;;) {
    context['work'] = () => schemaIssues(check, compileSchemas(check.schemas));
    try {
      return script.runInContext(context, { timeout: INLINE_MS_MAX }) as readonly ValidationIssue[];
    } catch (error) {
      // Not `instanceof`: the error is of the script's world.
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      // Other programs may have kept this one from running: it starts again until it had its share.
      if (process.cpuUsage(before).user / 1000 > INLINE_MS_MAX / 2) return undefined;
    } finally {
      context['work'] = undefined;
    }
  }
}
