import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Acl, type Client, NoAuthError, ops } from '@corral/client';
import { ACL_POLICY_PATH, AclPolicy, decodeAclPolicy, encodeAclPolicy } from '@corral/client/internal';
import { TestEnsemble } from '@corral/client/testing';
import { formatAcl, OPEN_ACL, parseAcl } from '@corral/model';

const aclOf = (text: string): readonly Acl[] => text.split(' ').map((entry) => parseAcl(entry)!);
const textOf = (acl: readonly Acl[] | undefined): string | undefined => acl?.map(formatAcl).join(' ');

describe('an ACL policy', () => {
  const policy = decodeAclPolicy(
    Buffer.from(
      encodeAclPolicy(
        new AclPolicy([
          { paths: ['/'], acl: aclOf('world:anyone:r') },
          { paths: ['/*'], acl: aclOf('digest:any:x:cdrw') },
          { paths: ['/services'], acl: aclOf('digest:p:x:cdrw') },
          { paths: ['/services/a', '/config/*/a'], acl: aclOf('digest:a:x:cdrw') },
        ]),
      ),
    ),
  );

  it.each([
    ['/', 'world:anyone:r'],
    ['/other/below', 'digest:any:x:cdrw'],
    ['/services/b/1', 'digest:p:x:cdrw'],
    ['/services/a', 'digest:a:x:cdrw'],
    ['/services/a/1', 'digest:a:x:cdrw'],
    ['/services/ab', 'digest:p:x:cdrw'],
    ['/config', 'digest:any:x:cdrw'],
    ['/config/shop/a/b', 'digest:a:x:cdrw'],
  ])('gives %s the ACL of the deepest rule, %s', (path, acl) => {
    expect(textOf(policy.aclOf(path))).toBe(acl);
  });

  it.each(['[]', '{"rules":[{"paths":["a"],"acl":["world:anyone:r"]}]}', '{"rules":[{"paths":["/a"],"acl":["x"]}]}'])(
    'is not read from %s',
    (text) => {
      expect(() => decodeAclPolicy(Buffer.from(text))).toThrow(SyntaxError);
    },
  );
});

describe('a client with credentials', () => {
  const closed = aclOf('auth::cdrwa world:anyone:r');
  const policy = encodeAclPolicy(new AclPolicy([{ paths: ['/*'], acl: closed }]));
  let ensemble: TestEnsemble;
  let operator: Client;
  let client: Client;
  const done = <T>(promise: Promise<T>): Promise<T> => ensemble.result(promise);
  const isOpen = async (path: string): Promise<boolean> =>
    textOf((await done(operator.getAcl(path))).acl) === textOf(OPEN_ACL);

  beforeEach(async () => {
    ensemble = new TestEnsemble();
    operator = await ensemble.connect();
    client = await ensemble.connect({ auth: '# of the service\ndigest:ann:secret\n' });
  });

  afterEach(() => Promise.all([done(operator.close()), done(client.close())]));

  it('creates open znodes until there is a policy, and closed ones from then on', async () => {
    await done(client.create('/before'));
    await done(operator.ensurePath(ACL_POLICY_PATH, { data: policy }));
    await done(client.create('/a'));
    await done(client.ensurePath('/b/c'));
    await done(client.multi([ops.create('/d')]));
    await done(client.create('/e/f', '', { createParents: true }));
    const paths = ['/before', '/a', '/b', '/b/c', '/d', '/e', '/e/f'];
    const open = [];
    for (const path of paths) if (await isOpen(path)) open.push(path);
    expect(open).toEqual(['/before']);
  });

  it('uses the policy from its first znode on, and no longer when it is deleted', async () => {
    await done(operator.ensurePath(ACL_POLICY_PATH, { data: policy }));
    await done(Promise.all([client.create('/a'), client.create('/b')]));
    await done(operator.delete(ACL_POLICY_PATH));
    await done(client.create('/c'));
    expect([await isOpen('/a'), await isOpen('/b'), await isOpen('/c')]).toEqual([false, false, true]);
  });

  it('closes its znodes to others while the policy is damaged', async () => {
    await done(operator.ensurePath(ACL_POLICY_PATH, { data: 'damaged' }));
    await done(client.create('/a'));
    await expect(done(operator.get('/a'))).rejects.toBeInstanceOf(NoAuthError);
  });

  it('creates open znodes until the policy has a role for it', async () => {
    await done(operator.ensurePath(ACL_POLICY_PATH, { data: policy }));
    await done(operator.addAuth('digest', 'operator:secret'));
    await done(operator.setAcl(ACL_POLICY_PATH, aclOf('auth::cdrwa')));
    await done(client.create('/a'));
    await done(operator.setAcl(ACL_POLICY_PATH, OPEN_ACL));
    await done(client.create('/b'));
    expect([await isOpen('/a'), await isOpen('/b')]).toEqual([true, false]);
  });

  it('closes a new root to all but itself and the admins, and follows the rule of a listed tree', async () => {
    const rules = [
      { paths: ['/'], acl: aclOf('digest:admin:x:cdrwa world:anyone:r') },
      { paths: ['/orders'], acl: aclOf('digest:team:x:cdrwa world:anyone:r'), isKept: true },
    ];
    await done(operator.ensurePath(ACL_POLICY_PATH, { data: encodeAclPolicy(new AclPolicy(rules)) }));
    const inRoot = async (root: string): Promise<string | undefined> => {
      await done(operator.create(root));
      const rooted = await ensemble.connect({ connect: `127.0.0.1:2181${root}`, auth: 'digest:ann:secret' });
      await done(rooted.create('/a'));
      const { acl } = await done(rooted.getAcl('/a').finally(() => rooted.close()));
      return textOf(acl);
    };
    expect(await inRoot('/staging')).toMatch(/^digest:admin:x:cdrwa digest:ann:\S+:cdrwa$/);
    expect(await inRoot('/orders')).toBe('digest:team:x:cdrwa world:anyone:r');
  });

  it('without credentials, znodes are open as before', async () => {
    await done(operator.ensurePath(ACL_POLICY_PATH, { data: policy }));
    await done(operator.create('/a'));
    expect(await isOpen('/a')).toBe(true);
  });
});
