import { expect, it } from '@jest/globals';
import { maskSecrets } from './open-tracing.js';

it('shows no id of a lease in a span, neither in its path nor in its error', () => {
  const exported: unknown[] = [];
  const tracer = maskSecrets({
    startSpan: (_name, { attributes }) => {
      exported.push(attributes);
      return { setAttributes: () => undefined, setStatus: (status) => exported.push(status), end: () => undefined };
    },
  });
  const attributes = { 'db.operation.name': 'delete', 'zookeeper.path': '/corral/leases/l-1' };
  tracer.startSpan('ZooKeeper delete', { kind: 2, attributes })!.setStatus({
    code: 2,
    message: 'delete /corral/leases/l-1: no node',
  });
  expect(exported).toEqual([
    { 'db.operation.name': 'delete', 'zookeeper.path': '/corral/leases/***' },
    { code: 2, message: 'delete /corral/leases/*** no node' },
  ]);
});
