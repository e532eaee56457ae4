/**
 * The same cases through HTTP, gRPC, the command (on the ensemble, and through the other platform) and the library: on three members,
 * before and after the loss of the leader. What was stored is always read back over HTTP.
 */
import '../events/consumers.suite.js';
import '../events/timeline.suite.js';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { failoverCheckSuite } from '../failover/check.suite.js';
import { readinessSuite } from '../failover/readiness.suite.js';
import { commandsSuite } from './commands.suite.js';
import { deliverySuite } from './delivery.suite.js';
import { encryptionSuite } from './encryption.suite.js';
import * as interfaces from './drivers.js';
import type { Body } from '../support/http-api.js';
import { explainSuite } from './explain.suite.js';
import { InterfaceStage, tokenOf } from './interface-stage.js';
import { incidentsSuite, safeguardsSuite } from './safeguards.suite.js';
import { scheduleSuite } from './schedule.suite.js';
import { secretKeysSuite } from './secret-keys.suite.js';

type Interface = keyof typeof interfaces;

const ALL: Interface[] = ['http', 'grpc', 'cli', 'remoteCli', 'library'];
const WITH_TOKENS: Interface[] = ['http', 'grpc'];

const stage = new InterfaceStage();
const opened: interfaces.Driver[] = [];

/** `null`: without a token. */
function open(name: Interface, token: string | null = 'ada'): Required<interfaces.Driver> {
  const driver = interfaces[name](stage, token ?? undefined);
  opened.push(driver);
  return driver as Required<interfaces.Driver>;
}

const read = async (path: string): Promise<Body> =>
  (await stage.http(stage.platform.url, tokenOf('root')).get(path)).body;
const configAt = (application: string, path: string): Promise<Body> =>
  read(`/v1/config/namespaces/shop/applications/${application}/${path}`);
const instanceOf = (service: string): Promise<Body> => read(`/v1/registry/services/${service}/instances/i1`);

/** A read at another member may lag behind a write. */
const eventually = (check: () => Promise<void>): Promise<void> =>
  stage.until('the write is visible', check, () => true);

beforeAll(() => stage.start());

afterAll(async () => {
  for (const driver of opened) driver.close?.();
  await stage.stop();
});

commandsSuite(stage);
deliverySuite(stage);
encryptionSuite(stage);
safeguardsSuite(stage);
incidentsSuite(stage);
scheduleSuite(stage);
explainSuite(stage);
secretKeysSuite(stage);
describe('corral failover check', () => failoverCheckSuite(stage));
describe('the readiness of a failover group', () => readinessSuite(stage));

describe.each(['first', 'second'])('under the %s leader', (round) => {
  if (round === 'second') beforeAll(() => stage.killLeader());

  describe('configuration', () => {
    it.each(ALL)('%s publishes a valid document, and rejects an invalid one', async (name) => {
      await open(name).publish(`${name}-${round}`, 'percent: 10');
      await expect(open(name).publish(`${name}-${round}`, 'percent: [')).rejects.toThrow(/main/);
      await eventually(async () =>
        expect(await configAt(`${name}-${round}`, 'effective')).toMatchObject({ release: 1, values: { percent: 10 } }),
      );
    });

    it.each(ALL)('%s rejects an invalid mesh policy', async (name) => {
      const publishing = open(name).publish('mesh', 'services: { tea: { timeoutMs: soon } }');
      await expect(publishing).rejects.toThrow('/services/tea/timeoutMs');
      expect((await configAt('mesh', 'status')).release ?? 0).toBe(0);
    });

    // The command refuses an empty file on purpose: it is more often a failed export.
    it.each<Interface>(['http', 'grpc', 'library'])('%s publishes an empty document', async (name) => {
      await open(name).publish(`empty-${name}-${round}`, '');
      await eventually(async () =>
        expect(await configAt(`empty-${name}-${round}`, 'documents/main')).toMatchObject({ content: '' }),
      );
    });
  });

  describe('the registry', () => {
    it.each<Interface>(['http', 'grpc', 'cli', 'remoteCli'])('%s lists an instance', async (name) => {
      await open('http').register(`listed-${name}-${round}`, {});
      await eventually(async () => expect(await open(name).instanceIds(`listed-${name}-${round}`)).toEqual(['i1']));
    });

    it.each(WITH_TOKENS)('%s keeps empty metadata values, and clears metadata', async (name) => {
      const driver = open(name);
      const instance = await driver.register(`meta-${name}-${round}`, { metadata: { canary: '', team: 'shop' } });
      await driver.change(instance, { address: '127.0.10.2' });
      expect((await instanceOf(instance.service)).metadata).toEqual({ canary: '', team: 'shop' });
      await driver.change(instance, { metadata: {} });
      expect((await instanceOf(instance.service)).metadata).toEqual({});
    });

    it.each(WITH_TOKENS)('%s accepts the statuses of a check', async (name) => {
      const check = { kind: 'http', statuses: [200, 429] };
      await open(name).register(`check-${name}-${round}`, { check });
      await eventually(async () => expect(await instanceOf(`check-${name}-${round}`)).toMatchObject({ check }));
      const invalid = open(name).register(`check-${name}-${round}`, { check: { ...check, statuses: [99] } });
      await expect(invalid).rejects.toThrow(/invalid-input .*check\.statuses/);
    });

    it.each(WITH_TOKENS)("%s lets only an admin redirect another token's instance", async (name) => {
      const instance = await open(name).register(`owned-${name}-${round}`, {});
      const elsewhere = { address: '127.0.10.66' };
      await expect(open(name, 'bob').register(instance.service, elsewhere)).rejects.toThrow(/problem:conflict/);
      await expect(open(name, 'bob').change(instance, elsewhere)).rejects.toThrow(/problem:forbidden/);
      await eventually(async () => expect(await instanceOf(instance.service)).toMatchObject({ address: '127.0.10.1' }));
      await open(name, 'root').change(instance, elsewhere);
      await eventually(async () => expect(await instanceOf(instance.service)).toMatchObject(elsewhere));
    });

    it.each<Interface>(['http', 'cli', 'remoteCli'])(
      '%s drains an instance, and /v1/changes lists that',
      async (name) => {
        const { service } = await open('http').register(`drained-${name}-${round}`, {});
        await open(name, 'bob').drain(service);
        await stage.until(
          'the drain is among the changes',
          async () => (await read('/v1/changes?limit=100')).changes as { name: string; text: string }[],
          (changes) => changes.some((change) => change.name === service && change.text === 'drained instance i1'),
        );
        await eventually(async () => expect(await instanceOf(service)).toMatchObject({ status: 'DRAINING' }));
      },
    );
  });
});

it.each(WITH_TOKENS)('%s authenticates before it validates', async (name) => {
  await expect(open(name).publish('_invalid', 'a: 1')).rejects.toThrow(/problem:invalid-input/);
  await expect(open(name, null).publish('_invalid', 'a: 1')).rejects.toThrow(/problem:unauthenticated/);
  await expect(open(name, null).register('web', { port: 70_000 })).rejects.toThrow(/problem:unauthenticated/);
});
