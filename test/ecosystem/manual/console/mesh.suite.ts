import { expect, it } from '@jest/globals';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { until } from '../../../harness/until.js';
import type { ConsoleStage } from './console-stage.js';

const CLUSTER = 'type.googleapis.com/envoy.config.cluster.v3.Cluster';
const SECRET = 'type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret';
const REASON = '<b>no such file</b>';
const RULES = `
meshSecurity:
  defaultDeny: true
  services:
    pricing: { mtls: strict, allow: [{ from: [shop], methods: [GET], paths: [/quotes/*] }] }
    catalog: { audit: true, allow: [{ from: ['*'] }], deny: [{ from: [visits] }] }`;

export function meshSuite(stage: () => ConsoleStage): void {
  it('shows proxies with their rejections and certificates, the rules, and the authority', async () => {
    const { api, browser, platform } = stage();
    const changes = [{ name: 'rules', format: 'yaml', content: RULES }];
    const published = await api.send('POST', '/v1/config/namespaces/edge/applications/mesh/releases', { changes });
    expect(published.status).toBe(201);
    const service = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
    const xds = new GrpcApi(platform.grpcAddress, 'envoy/service/discovery/v3/discovery.proto', service);
    try {
      const stream = xds.duplex('StreamAggregatedResources');
      const fields = { namespace: { stringValue: 'edge' }, identity: { boolValue: true } };
      stream.write({ node: { id: 'shop-1', cluster: 'shop', metadata: { fields } }, typeUrl: CLUSTER });
      const { nonce } = await stream.next();
      const secrets = { typeUrl: SECRET, resourceNames: ['corral:identity'] };
      stream.write(secrets);
      stream.write({ ...secrets, responseNonce: (await stream.next()).nonce });
      stream.write({ typeUrl: CLUSTER, responseNonce: nonce, errorDetail: { message: REASON } });
      await until(
        'the platform reports both',
        async () => (await api.get('/v1/mesh/namespaces/edge')).body.proxies[0] as object,
        (proxy) => 'rejection' in proxy && 'certificateExpiresAtMs' in proxy,
      );

      await browser.look('/mesh?namespace=edge', 'mesh', async (page) => {
        await page.getByRole('alert').getByText(REASON).waitFor();
        await page.getByRole('row', { name: /shop-1.*rejects 1.*left/ }).waitFor();
      });
      await browser.look('/mesh?namespace=edge&tab=authority', 'mesh-rules', async (page) => {
        await page.getByRole('region', { name: 'Signing authority' }).getByText('left').waitFor();
        await page.getByRole('tab', { name: 'Rules' }).click();
        await page.getByRole('region', { name: 'pricing' }).getByText('shop: GET /quotes/*').waitFor();
        await page.getByRole('region', { name: 'catalog' }).getByText('rules are not enforced').waitFor();
        await page.getByRole('region', { name: 'All other services' }).getByText('no caller').waitFor();
      });
    } finally {
      xds.close();
    }
  });
}
