import { clusterTarget, inboundPolicy, type ServiceSecurity } from '@corral/mesh';
import type { ServiceInstance } from '@corral/registry';
import { describe, expect, it } from '@jest/globals';
import { activeInstance, meshInstance, prefersMutualTls, reachOf } from './mesh-instances.js';

const instance = (fields: object): ServiceInstance =>
  ({ address: '127.0.0.1', status: 'UP', weight: 1, metadata: {}, ...fields }) as ServiceInstance;
const PLAIN = instance({ port: 80 });
const SIDECAR = instance({ port: 15_006, metadata: { meshPort: '15006', meshAppPort: '5432' } });
const GRPC_SERVER = instance({ metadata: { meshPort: '443' } });

it.each([
  ['tea', false, ['80', '15006']],
  ['/tls/tea', false, ['80']],
  ['/mixed/tea', false, ['80 marked', '15006', '443']],
  ['/mixed/tea', true, ['15006', '443']],
  ['/mtls/tea', false, ['15006', '443']],
])('gives callers of %s (strict: %s) the ports %j', (name, isStrict, expected) => {
  const invalid = instance({ metadata: { meshPort: '70000' } });
  const found = [PLAIN, SIDECAR, GRPC_SERVER, invalid].flatMap((each) =>
    meshInstance(each, clusterTarget(name), isStrict),
  );
  expect(found.map(({ isMutualTls, port }) => `${port}${isMutualTls === false ? ' marked' : ''}`)).toEqual(expected);
});

it.each<[string, ServiceInstance[], ServiceSecurity, boolean]>([
  ['some instances have no sidecar', [PLAIN, SIDECAR], {}, false],
  ['the last of those drains', [instance({ port: 80, status: 'DRAINING' }), SIDECAR], {}, true],
  ['half are gRPC servers', [PLAIN, GRPC_SERVER], {}, true],
  ['rules are enforced', [PLAIN, SIDECAR], { allow: [] }, true],
  ['rules are audited', [PLAIN, SIDECAR], { allow: [], audit: true }, false],
  ['no instance enforces the rules', [PLAIN], { allow: [] }, false],
  ['the mode is strict', [PLAIN], { mtls: 'strict' }, true],
])('chooses the transport of gRPC when %s', (_case, instances, tea, expected) => {
  const reach = reachOf(instances, clusterTarget('tea'));
  expect(prefersMutualTls(reach, inboundPolicy({ services: { tea } }, 'tea'))).toBe(expected);
});

describe('the active of a group', () => {
  const ports = (port: number, name: string, isStrict: boolean): number[] =>
    activeInstance({ address: '127.0.0.1', port }, [SIDECAR], clusterTarget(name), isStrict).map((each) => each.port);

  it('is called through its sidecar by a caller with an identity', () => {
    expect(ports(5_432, '/mixed//failover/db', true)).toEqual([15_006]);
    expect(ports(5_432, '/failover/db', false)).toEqual([5_432]);
  });

  it("is never confused with another candidate's sidecar, nor called in plaintext in strict mode", () => {
    expect(ports(5_433, '/mixed//failover/db', false)).toEqual([5_433]);
    expect(ports(5_433, '/mixed//failover/db', true)).toEqual([]);
  });
});
