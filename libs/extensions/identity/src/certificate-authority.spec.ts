import { TestEnsemble } from '@corral/client/testing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { AUTHORITIES_PATH, type Cipher } from './authority-store.js';
import { CertificateAuthority } from './certificate-authority.js';
import { generatePrivateKey } from './keys.js';
import { createSigningRequest } from './signing-request.js';

jest.setTimeout(60_000);

const HOUR_MS = 3_600_000;

const cipherOf = (keyId: string): Cipher => ({
  encrypt: (text) => `${keyId}:${Buffer.from(text).toString('hex')}`,
  decrypt(text) {
    const [id, hex] = text.split(':');
    if (hex !== undefined && id !== keyId) throw new Error(`key ${id} is missing`);
    return hex && Buffer.from(hex, 'hex').toString();
  },
});

let ensemble: TestEnsemble;
let nowMs: number;
const started: CertificateAuthority[] = [];

beforeEach(() => {
  ensemble = new TestEnsemble();
  ensemble.automatic();
  nowMs = Date.UTC(2030, 0, 1);
});

afterEach(() => {
  for (const ca of started.splice(0)) ca.stop();
  ensemble.stopAutomatic();
});

async function start(keyId = 'k1'): Promise<CertificateAuthority> {
  const options = { trustDomain: 'shop.example', lifetimeMs: HOUR_MS, cipher: cipherOf(keyId), nowMs: () => nowMs };
  const ca = new CertificateAuthority(ensemble.client().start(), options);
  started.push(ca);
  ca.start();
  await ca.ready();
  return ca;
}

async function until(isDone: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isDone())) await nextTurn();
}

const states = (ca: CertificateAuthority): string[] => ca.status().map(({ state }) => state);

it('platforms that start together share one root, and certify the key of a request', async () => {
  const [one, other] = await Promise.all([start(), start()]);
  const key = await generatePrivateKey();
  const { certificate, expiresAtMs } = await one.issue('pricing', await createSigningRequest(key));
  const leaf = new X509Certificate(certificate);
  expect(leaf).toMatchObject({ ca: false, subjectAltName: 'URI:spiffe://shop.example/service/pricing' });
  expect(leaf.checkPrivateKey(key)).toBe(true);
  expect(leaf.verify(new X509Certificate(other.trustBundle().bundle).publicKey)).toBe(true);
  expect([Date.parse(leaf.validFrom), Date.parse(leaf.validTo)]).toEqual([nowMs - 300_000, nowMs + HOUR_MS]);
  expect(expiresAtMs).toBe(nowMs + HOUR_MS);
});

it('rejects names without a SPIFFE ID, weak keys and forged requests', async () => {
  const ca = await start();
  const csr = await createSigningRequest(await generatePrivateKey());
  for (const name of ['..', 'a/b', 'größe', 'a%2Fb', ''])
    await expect(ca.issue(name, csr)).rejects.toThrow('SPIFFE ID');
  await expect(ca.issue('a', 'hello')).rejects.toThrow('csr must be a PKCS #10');
  const weak = await createSigningRequest(generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey);
  await expect(ca.issue('a', weak)).rejects.toThrow('csr must have a key of');
  const der = Buffer.from(csr.replace(/-----[^-]+-----/g, ''), 'base64');
  der[der.indexOf('Corral')] = 0x4b;
  await expect(ca.issue('a', der.toString('base64'))).rejects.toThrow('csr must be signed with its own key');
});

it('issues, and completes a rotation, without the ensemble', async () => {
  const [one, other] = [await start(), await start()];
  await one.rotate();
  await until(() => states(other).length === 2);
  ensemble.stop();
  const [old, next] = other.status().map(({ id }) => id);
  expect(await other.issueWithKey('a')).toMatchObject({ issuerId: old });
  nowMs += 1.5 * HOUR_MS;
  expect(states(other)).toEqual(['retiring', 'signing']);
  nowMs += HOUR_MS;
  const { bundle, certificate, issuerId } = await other.issueWithKey('a');
  expect([issuerId, states(other)]).toEqual([next, ['signing']]);
  expect(new X509Certificate(certificate).verify(new X509Certificate(bundle).publicKey)).toBe(true);
});

it('restores a deleted, damaged or outdated record', async () => {
  const ca = await start();
  const client = ensemble.client().start();
  const read = async (): Promise<string | undefined> =>
    (await client.getOrUndefined(AUTHORITIES_PATH))?.data.toString();
  const outdated = await read();
  await ca.rotate({ force: true });
  const [current, { bundle }] = [await read(), ca.trustBundle()];
  for (const damage of [undefined, '{"encrypted":"plain"}', outdated]) {
    await (damage === undefined ? client.delete(AUTHORITIES_PATH) : client.set(AUTHORITIES_PATH, damage));
    // A record is overwritten only after a pause.
    await ensemble.pass(1000);
    await until(async () => (await read()) === current);
    expect(ca.trustBundle().bundle).toBe(bundle);
  }
});

it('leaves a record alone whose key it lacks, until a forced rotation', async () => {
  (await start('k1')).stop();
  const ca = await start('k2');
  await expect(ca.issueWithKey('a')).rejects.toThrow('key k1 is missing');
  await expect(ca.rotate()).rejects.toThrow('key k1 is missing');
  await ca.rotate({ force: true });
  expect([states(ca), ca.problem]).toEqual([['signing'], undefined]);
});

it('no certificate outlives the CA', async () => {
  const ca = await start();
  const { expiresAtMs } = ca.status()[0]!;
  nowMs = expiresAtMs - 60_000;
  expect(await ca.issueWithKey('a')).toMatchObject({ expiresAtMs });
  nowMs = expiresAtMs;
  await expect(ca.issueWithKey('a')).rejects.toThrow('the CA expired');
});
