/**
 * Sends invalid requests to every endpoint of the OpenAPI document. Each error must say what is wrong, and the platform must keep serving.
 */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Answer, Body, HttpApi } from '../support/http-api.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

const BODY_BYTES_MAX = 65_536;
/** Only the bodies of these operations are reports of a process, in which unknown fields are ignored. */
const REPORTS = [
  'acknowledgeRelease',
  'claimJobRun',
  'finishJobRun',
  'recordJobRun',
  'reportCaller',
  'reportCheck',
  'reportShards',
  'reportTraffic',
  'storeJobRun',
];

/** A parameter of an operation, as far as it matters here. */
interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query';
}

/** An endpoint of the document. */
interface Operation {
  readonly id: string;
  readonly method: string;
  readonly path: string;
  readonly parameters: readonly Parameter[];
  readonly hasBody: boolean;
}

function operationsOf(document: Body): Operation[] {
  return Object.entries(document.paths as Record<string, Record<string, Body>>).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { operationId, parameters = [], requestBody }]) => ({
      id: operationId as string,
      method: method.toUpperCase(),
      path,
      parameters: parameters as Parameter[],
      hasBody: requestBody !== undefined,
    })),
  );
}

/** Fills in a path with valid names that do not exist, except that the parameter `name` gets `value`. */
function pathOf({ path }: Operation, name?: string, value = ''): string {
  return path.replace(/\{(\w+)\}/g, (_all, each: string) => {
    if (each === name) return value;
    return each === 'release' ? '7' : 'unknown';
  });
}

describe('every endpoint', () => {
  let stage: VirtualStage;
  let platform: VirtualPlatform;
  let api: HttpApi;
  let operations: readonly Operation[];
  let before: Record<string, unknown>;

  /** A platform drops `isBystander` from its own entry at its first heartbeat, so that entry is compared by the rest of its content. */
  async function withPlatformEntries(versions: Record<string, number>): Promise<Record<string, unknown>> {
    const found: Record<string, unknown> = { ...versions };
    for (const path of Object.keys(versions).filter((each) => each.startsWith('/corral/registry/platforms/')))
      found[path] = String((await stage.client.get(path)).data).replaceAll(',"isBystander":true', '');
    return found;
  }

  beforeAll(async () => {
    stage = new VirtualStage();
    platform = await stage.startPlatform({ CORRAL_PLATFORM_LIMITS_BODY_BYTES_MAX: `${BODY_BYTES_MAX}` });
    api = stage.http(platform.url);
    operations = operationsOf((await api.get('/openapi.json')).body);
    before = await withPlatformEntries(await stage.everythingAtRest());
  });

  afterAll(() => stage?.stop());

  /** Sends the requests that `request` makes for each operation, and returns those whose answers were wrong. */
  async function wrongAnswers(
    request: (operation: Operation) => readonly (() => Promise<Answer>)[],
    isRight: (answer: Answer) => boolean,
  ): Promise<{ readonly asked: number; readonly wrong: readonly string[] }> {
    const asked = operations.flatMap((operation) => request(operation).map((send) => ({ operation, send })));
    const wrong: string[] = [];
    // One at a time: a request's deadline also runs while the platform loads the code for a hundred others.
    for (const { operation, send } of asked) {
      const answer = await send();
      if (isRight(answer)) continue;
      wrong.push(
        `${operation.method} ${operation.path}: ${answer.status} ${JSON.stringify(answer.body).slice(0, 300)}`,
      );
    }
    return { asked: asked.length, wrong };
  }

  const isProblem = ({ status, headers, body }: Answer, expected: number, field?: string): boolean =>
    status === expected &&
    headers.get('Content-Type')?.includes('application/problem+json') === true &&
    typeof body.detail === 'string' &&
    (field === undefined || (body.errors as { field: string }[])?.[0]?.field === field);

  it('is in the document', () => {
    expect(operations.length).toBeGreaterThan(30);
  });

  it.each(['..%2Fx', 'a%00b', 'n'.repeat(300)])('refuses %s in each place of its path', async (value) => {
    const { asked, wrong } = await wrongAnswers(
      (operation) =>
        operation.parameters
          .filter((parameter) => parameter.in === 'path')
          .map(
            ({ name }) =>
              () =>
                api.send(operation.method, pathOf(operation, name, value), operation.hasBody ? {} : undefined),
          ),
      // The names in the path are looked at before the body, or after: both are named.
      ({ status, body }) => status === 400 && (body.errors as unknown[]).length > 0,
    );
    expect(wrong).toEqual([]);
    expect(asked).toBeGreaterThan(40);
  });

  it.each([
    ['no JSON', '{"a": ', 400, 'body'],
    ['a list', '[]', 400, 'body'],
    ['null', 'null', 400, 'body'],
    ['too much', JSON.stringify({ x: 'x'.repeat(BODY_BYTES_MAX) }), 413, 'body'],
  ])('refuses a body that is %s', async (_what, text, status, field) => {
    const { asked, wrong } = await wrongAnswers(
      (operation) => (operation.hasBody ? [() => api.send(operation.method, pathOf(operation), text)] : []),
      (answer) => isProblem(answer, status, field),
    );
    expect(wrong).toEqual([]);
    expect(asked).toBeGreaterThan(6);
  });

  it('refuses fields and parameters that do not exist', async () => {
    const inBody = await wrongAnswers(
      (operation) =>
        operation.hasBody && !REPORTS.includes(operation.id)
          ? [() => api.send(operation.method, pathOf(operation), { secret: 1 })]
          : [],
      (answer) => isProblem(answer, 400, 'secret') || /secret does not exist/.test(String(answer.body.detail)),
    );
    const inQuery = await wrongAnswers(
      (operation) =>
        operation.parameters.some((parameter) => parameter.in === 'query')
          ? [() => api.send(operation.method, `${pathOf(operation)}?secret=1`)]
          : [],
      ({ status, body }) => status === 400 && /query\.secret does not exist/.test(String(body.detail)),
    );
    expect([...inBody.wrong, ...inQuery.wrong]).toEqual([]);
  });

  it('refuses bodies of another type', async () => {
    const { wrong } = await wrongAnswers(
      (operation) =>
        operation.hasBody
          ? [() => api.send(operation.method, pathOf(operation), 'a=1', { 'Content-Type': 'text/plain' })]
          : [],
      (answer) => isProblem(answer, 415),
    );
    expect(wrong).toEqual([]);
  });

  it('answers for what there is not, and takes no other method', async () => {
    const unknown = await wrongAnswers(
      // Watches are skipped, because their answers do not end.
      (operation) =>
        operation.path.endsWith('/watch')
          ? []
          : [() => api.send(operation.method, pathOf(operation), operation.hasBody ? {} : undefined)],
      ({ status, body }) => status < 500 && (status < 400 || typeof body.detail === 'string'),
    );
    const method = await wrongAnswers(
      (operation) => [() => api.send('REPORT', pathOf(operation))],
      (answer) => answer.status === 405 && answer.headers.get('Allow') !== null,
    );
    expect([...unknown.wrong, ...method.wrong]).toEqual([]);
  });

  it('has met no bug, has stored nothing, and goes on', async () => {
    expect((await api.get('/health/live')).status).toBe(200);
    expect(platform.output).not.toContain('a bug failed');
    expect(await withPlatformEntries(await stage.everything('/'))).toEqual(before);
  });
});
