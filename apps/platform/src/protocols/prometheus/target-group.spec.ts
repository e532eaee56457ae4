import type { ServiceInstance } from '@corral/registry';
import { expect, it } from '@jest/globals';
import { targetGroupOf } from './prometheus.service.js';

const instance: ServiceInstance = {
  service: 'web',
  id: 'a',
  address: '::1',
  metadata: {},
  weight: 1,
  registeredAtMs: 0,
  status: 'UP',
  health: 'unknown',
  serviceType: 'DYNAMIC',
};

it('describes an instance in labels that Prometheus accepts, and that only relabeling can keep', () => {
  const metadata = { 'prometheus.io/path': '/m', job: 'other', größe: '1' };
  expect(targetGroupOf({ ...instance, port: 80, tags: ['a', 'b'], metadata })).toEqual({
    targets: ['[::1]:80'],
    labels: {
      __meta_corral_service: 'web',
      __meta_corral_id: 'a',
      __meta_corral_address: '::1',
      __meta_corral_port: '80',
      __meta_corral_status: 'UP',
      __meta_corral_health: 'unknown',
      __meta_corral_tags: ',a,b,',
      __meta_corral_metadata_prometheus_io_path: '/m',
      __meta_corral_metadata_job: 'other',
      __meta_corral_metadata_gr__e: '1',
    },
  });
});

it('uses TLS for an instance with only a TLS port, and leaves out one without a port', () => {
  expect(targetGroupOf({ ...instance, sslPort: 443 })).toMatchObject({
    targets: ['[::1]:443'],
    labels: { __scheme__: 'https' },
  });
  expect(targetGroupOf(instance)).toBeUndefined();
});
