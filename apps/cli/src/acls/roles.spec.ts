import { formatAcl } from '@corral/model';
import { expect, it } from '@jest/globals';
import { protects } from '../doctor/survey/survey.js';
import { parseAccessRoles } from './access-file.js';
import { policyOfRoles } from './change-acls.js';

const FILE = {
  admins: 'digest:p:x',
  services: { a: 'digest:a:x', b: ['digest:b:x', 'x509:CN=b'] },
  config: { shop: 'b', 'shop/till': 'a' },
  paths: { '/orders': ['a'] },
};

const aclIn = (file: object, path: string): string | undefined =>
  policyOfRoles(parseAccessRoles('acl.yaml', file)).aclOf(path)?.map(formatAcl).join(' ');

it.each([
  ['/', 'digest:p:x:cdrwa digest:a:x:cr digest:b:x:cr x509:CN=b:cr world:anyone:r'],
  ['/services', 'digest:p:x:cdrwa world:anyone:r'],
  ['/services/a/1', 'digest:p:x:cdrwa digest:a:x:cdrw world:anyone:r'],
  ['/services/b/1', 'digest:p:x:cdrwa digest:b:x:cdrw x509:CN=b:cdrw world:anyone:r'],
  ['/services/c/1', 'digest:p:x:cdrwa world:anyone:r'],
  ['/corral/registry/leases/1', 'digest:p:x:cdrwa'],
  ['/corral/identity', 'digest:p:x:cdrwa'],
  ['/corral/journal', 'digest:p:x:cdrwa'],
  ['/locks/l', 'digest:p:x:cdrwa digest:a:x:cdrw digest:b:x:cdrw x509:CN=b:cdrw world:anyone:r'],
  ['/staging/db', 'digest:p:x:cdrwa digest:a:x:cdrw digest:b:x:cdrw x509:CN=b:cdrw'],
  ['/zookeeper', 'digest:p:x:cdrwa world:anyone:r'],
  ['/zookeeper/quota/orders', 'digest:p:x:cdrwa'],
  ['/config/till/port', 'digest:p:x:cdrwa digest:b:x:r x509:CN=b:r digest:a:x:r'],
  ['/orders/1', 'digest:p:x:cdrwa digest:a:x:cdrw world:anyone:r'],
  ['/corral/acl', 'digest:p:x:cdrwa digest:a:x:r digest:b:x:r x509:CN=b:r'],
  ['/corral/config/other/app/current', 'digest:p:x:cdrwa'],
  ['/corral/config/shop/app/current', 'digest:p:x:cdrwa digest:b:x:r x509:CN=b:r'],
  ['/corral/config/shop/till/current', 'digest:p:x:cdrwa digest:b:x:r x509:CN=b:r digest:a:x:r'],
  ['/corral/config/shop/till/acks/1', 'digest:p:x:cdrwa digest:b:x:cdrw x509:CN=b:cdrw digest:a:x:cdrw'],
])('the roles give %s the ACL %s', (path, acl) => {
  expect(aclIn(FILE, path)).toBe(acl);
});

it('a group that has owners is closed to other services, and so is one that is not listed', () => {
  const file = { ...FILE, failover: { db: 'a' }, sharding: {} };
  expect(['/failover/db/pause', '/failover/other', '/sharding/mail'].map((path) => aclIn(file, path))).toEqual([
    'digest:p:x:cdrwa digest:a:x:cdrw world:anyone:r',
    'digest:p:x:cdrwa world:anyone:r',
    'digest:p:x:cdrwa world:anyone:r',
  ]);
});

it.each([
  [{}, '/config', true],
  [{}, '/spring', false],
  [{ springRoot: '/spring' }, '/spring', true],
  [{ springRoot: false }, '/config', false],
  [{ paths: { '/config': 'a' } }, '/config', false],
])('with %j, the doctor finds a mirror at %s protected: %s', (more, root, isProtected) => {
  expect(protects(policyOfRoles(parseAccessRoles('acl.yaml', { ...FILE, ...more })), root)).toBe(isProtected);
});

it('one identity can stand for all services', () => {
  expect(aclIn({ ...FILE, allServices: 'digest:s:x' }, '/locks/l')).toBe(
    'digest:p:x:cdrwa digest:s:x:cdrw world:anyone:r',
  );
});

it.each([
  [{}, 'acl.yaml: admins: are missing; allowed: at least the identity of the platforms'],
  [{ ...FILE, reader: 'a' }, 'acl.yaml: reader: does not exist; allowed: admins, readers'],
  [{ ...FILE, readers: 'c' }, 'acl.yaml: readers: "c"; allowed: scheme:id, or the name of a service'],
  [{ ...FILE, services: { 'a/b': 'digest:a:x' } }, 'acl.yaml: services: "a/b"; allowed: the name of a service'],
  [{ ...FILE, config: { 'shop/till/1': 'a' } }, 'acl.yaml: config: "shop/till/1"; allowed: a namespace'],
  [{ ...FILE, paths: ['/orders'] }, 'acl.yaml: paths: is not a group; allowed: "name: value" lines'],
  [{ ...FILE, registryRoot: 'services' }, 'acl.yaml: registryRoot: "services"; allowed: the path of a znode'],
])('%j is rejected', (file, sentence) => {
  expect(() => parseAccessRoles('acl.yaml', file)).toThrow(sentence);
});
