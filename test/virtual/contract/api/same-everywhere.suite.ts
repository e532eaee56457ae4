/** The same random calls on a cluster of its own for each way: the outcomes and the znodes must be equal. */
import { beforeAll, describe, expect, it } from '@jest/globals';
import { configProblem } from '@corral/api/internal';
import { ConfigStore, type ReleaseRequest } from '@corral/live-config';
import fc from 'fast-check';
import { ApiStage, type Outcome, outcomeOf, type Way } from './api-stage.js';
import { anyCall, type Call } from './random-calls.js';
import { NOT_A_MESSAGE, type Send, sharedPart, usesGrpc } from './wire.js';

const CALLS = fc.sample(anyCall, { numRuns: 400, seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
const ROOTS = ['/corral/config/shop', '/corral/journal', '/services', '/sharding', '/failover/shop-db'];

/** Without times and zxids, which depend on the number of requests that a way takes. */
const comparable = (value: unknown): unknown =>
  JSON.parse(
    JSON.stringify(value, (key, part: unknown) => (/(?:[aA]t|[sS]ince)Ms$|^token$|TimeUTC$/.test(key) ? 0 : part)),
  );

/** Compressed records of releases, which hold a random id and a time. They are compared decoded. */
const RELEASE_RECORD = /\/(?:current|releases(?:\/\d+)?)$/;

async function treeOf(stage: ApiStage): Promise<Record<string, unknown>> {
  const { client } = stage;
  const tree: Record<string, unknown> = {};
  for (const root of ROOTS) {
    for (const path of Object.keys(await stage.everything(root))) {
      // The timeline is compressed, and holds times and zxids.
      if (path.startsWith('/corral/journal/')) continue;
      const data = Buffer.from((await client.get(path)).data ?? []).toString();
      // Protected names are drawn anew.
      const name = path.replace(/_c_[^/]*?(\d{10})?$/, 'own$1');
      tree[name] =
        RELEASE_RECORD.test(path) || data.replaceAll(/("\w*(?:[aA]tMs|[sS]inceMs|[tT]oken|TimeUTC)":)\d+/g, '$10');
    }
  }
  const store = new ConfigStore(client);
  for (const scope of ['shop', 'shop/cart'])
    tree[scope] = comparable([await store.status(scope), await store.history(scope, { limit: 200 })]);
  return tree;
}

/** The module's own entry point for releases, and the direct API for the rest. */
function library(stage: ApiStage): Send {
  const direct = stage.sender('direct');
  const store = new ConfigStore(stage.connectClient(), { author: 'team' });
  return (name, request) => {
    if (name !== 'config.publish' || NOT_A_MESSAGE in request || JSON.stringify(request).includes('\\u0000'))
      return direct(name, request);
    const { application, namespace, ...release } = request;
    return stage
      .wait(store.publish({ scope: { namespace, application }, ...release } as ReleaseRequest))
      .catch((error) => Promise.reject(configProblem(error)!));
  };
}

async function run(way: Way | 'library'): Promise<{ outcomes: Outcome[]; tree: object }> {
  const stage = await new ApiStage().start(1);
  try {
    await stage.startCandidates();
    const send = way === 'library' ? library(stage) : stage.sender(way);
    const outcomes: Outcome[] = [];
    for (const call of CALLS) {
      outcomes.push(comparable(await outcomeOf(send(...call))) as Outcome);
      await stage.sleep(50);
    }
    await stage.sleep(1000);
    return { outcomes, tree: await stage.wait(treeOf(stage)) };
  } finally {
    await stage.stop();
  }
}

/** What of an outcome must be equal in this way. Only `remote` also has the same text in every error. */
function essence(way: Way | 'library', [name, request]: Call, outcome: Outcome, isReference: boolean): unknown {
  if (!('kind' in outcome)) {
    return isReference && way === 'grpc' && usesGrpc(name, request) ? sharedPart(name, outcome.result) : outcome.result;
  }
  if (way === 'remote') return outcome;
  if (way === 'library') return outcome.kind;
  const fields = outcome.fields.map((field) => field.replace('.select', ''));
  // A gRPC message has no path, so its invalid names are reported together with its other fields.
  return { kind: outcome.kind, fields: isReference && way === 'grpc' ? expect.arrayContaining(fields) : fields };
}

describe('random valid and invalid calls', () => {
  let direct: Awaited<ReturnType<typeof run>>;
  beforeAll(async () => void (direct = await run('direct')), 60_000);

  it('succeed, and fail in several ways', () => {
    const kinds = direct.outcomes.map((outcome) => ('kind' in outcome ? outcome.kind : 'result'));
    expect([...new Set(kinds)]).toEqual(
      expect.arrayContaining(['result', 'invalid-input', 'not-found', 'conflict', 'not-valid-configuration']),
    );
    expect(kinds.filter((kind) => kind === 'result').length).toBeGreaterThan(CALLS.length / 4);
  });

  it.each(['remote', 'http', 'grpc', 'library'] as const)(
    'have the outcomes and leave the tree of direct calls: %s',
    async (way) => {
      const { outcomes, tree } = await run(way);
      for (const [i, call] of CALLS.entries()) {
        expect({ i, call, outcome: essence(way, call, outcomes[i]!, false) }).toEqual({
          i,
          call,
          outcome: essence(way, call, direct.outcomes[i]!, true),
        });
      }
      expect(tree).toEqual(direct.tree);
    },
    60_000,
  );
});
