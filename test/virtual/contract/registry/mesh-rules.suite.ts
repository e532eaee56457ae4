/** Mistakes in the mesh's authorization rules, and the record of its certificates. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AuditEvent } from '@corral/primitives';
import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const NAMESPACE = '/v1/config/namespaces/shop';
const MESH = `${NAMESPACE}/applications/mesh`;
const ADMIN = { from: ['*'], paths: ['/admin/*'] };
const REPORTS = { from: ['reports'] };

const documentOf = (name: string, services: object): object => ({
  name,
  format: 'json',
  content: JSON.stringify({ meshSecurity: { services } }),
});

describe('a release of authorization rules', () => {
  const two = new TwoPlatforms();
  const publish = (name: string, services: object, scope = MESH, force = false) =>
    two.apis[0].send('POST', `${scope}/releases`, { changes: [documentOf(name, services)], force });
  const deny = (...rules: object[]): object => ({ 'shop-pricing.v2': { deny: rules } });
  const refusal = (text: string): object => ({ status: 422, body: { detail: expect.stringContaining(text) } });

  it("is refused if one document's deny list would replace another's, whichever comes first", async () => {
    expect((await publish('baseline', deny(ADMIN))).status).toBe(201);
    const replaced = 'in document "pricing" would replace the rules in document "baseline"';
    expect(await publish('pricing', deny(REPORTS))).toMatchObject(refusal(replaced));
    expect(await publish('pricing', deny())).toMatchObject(refusal(replaced));
    expect((await publish('a', deny(REPORTS))).body.detail).toContain('a would have no effect');
    expect(await publish('a', deny(REPORTS), MESH, true)).toMatchObject(refusal('the rules in document "a"'));
    expect(await publish('baseline', deny(REPORTS), `${NAMESPACE}/applications/_defaults`)).toMatchObject(
      refusal('"baseline" of the defaults'),
    );
  });

  it('may repeat the rules of another document, add those of another service, or change its own', async () => {
    const answers = [
      await publish('baseline', deny(REPORTS)),
      await publish('baseline', deny(ADMIN)),
      await publish('pricing', deny(REPORTS, ADMIN)),
      await publish('tea', { 'shop-tea': { deny: [REPORTS] } }),
    ];
    expect(answers.map(({ status }) => status)).toEqual([201, 201, 201, 201]);
  });

  it('warns of a service that is not registered, and of a misspelt caller; so does its plan', async () => {
    for (const service of ['shop-pricing', 'shop-web']) {
      const instance = { address: '127.0.0.1', port: 80, ttlMs: 60_000 };
      await two.apis[0].send('POST', `/v1/registry/services/${service}/instances`, instance);
    }
    const right = { 'shop-pricing': { deny: [{ from: ['shop-web', 'nightly-job', '*'] }] } };
    expect((await publish('rules', right)).body).not.toHaveProperty('warnings');

    const wrong = { 'shop-prizing': { deny: [{ from: ['shop-wep'] }] } };
    const warnings = [
      '/meshSecurity/services/shop-prizing names "shop-prizing", which is not registered; did you mean "shop-pricing"?',
      '/meshSecurity/services/shop-prizing/deny/0/from names "shop-wep", which is not registered; did you mean "shop-web"?',
    ];
    const scopes = [{ application: 'mesh', documents: [documentOf('rules', wrong)] }];
    expect((await two.apis[0].send('POST', `${NAMESPACE}/plan`, { scopes })).body.scopes).toMatchObject([{ warnings }]);
    expect(await publish('rules', wrong)).toMatchObject({ status: 201, body: { warnings } });
  });
});

describe('the certificates of a sidecar', () => {
  const two = new TwoPlatforms();

  it('are audited with the token and the service, also when they are renewed', async () => {
    const keyFile = join(dirname(two.tokens.path), 'keys');
    writeFileSync(keyFile, `one:${randomBytes(32).toString('base64')}`);
    const events: AuditEvent[] = [];
    const environment = {
      CORRAL_PLATFORM_AUTH_TOKEN_FILE: two.tokens.path,
      CORRAL_PLATFORM_CONFIG_KEY_FILE: keyFile,
      CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
      CORRAL_PLATFORM_IDENTITY_LIFETIME_SECONDS: '60',
    };
    const { grpcAddress } = await two.stage.startPlatform(environment, [], {
      config: { audit: (event) => void events.push(event) },
    });
    const service = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
    const api = two.stage.grpc(grpcAddress, 'envoy/service/discovery/v3/discovery.proto', service, 'team');
    const fields = { namespace: { stringValue: 'shop' }, identity: { boolValue: true } };
    api.duplex('StreamAggregatedResources').write({
      node: { id: 'sidecar', cluster: 'shop-admin', metadata: { fields } },
      typeUrl: 'type.googleapis.com/envoy.config.listener.v3.Listener',
    });
    const issued = async (): Promise<AuditEvent[]> =>
      events.filter(({ operation }) => operation === 'issueCertificate');
    await two.stage.until('one was renewed', issued, ({ length }) => length >= 2);
    const record = { principals: ['token:team'], path: '/service/shop-admin', result: 'success' };
    expect(await issued()).toMatchObject([record, record]);
    api.close();
  });
});
