import { beforeAll, expect, it } from '@jest/globals';
import type { MeshRelease } from './mesh-release.js';
import { MeshReleases } from './mesh-releases.js';
import { usePlatformProtoFiles } from './proto-files.fake.js';

usePlatformProtoFiles();

const releases = new MeshReleases();
const CLOSED = { mtls: 'strict', audit: false, allow: [], deny: [] };
const ONLY_SHOP = { allow: [{ from: ['shop'] }] };
let count = 0;

beforeAll(() => releases.ready());

const read = (values: object) =>
  releases.read('default', { revision: `${++count}.0`, text: JSON.stringify({ values }) });

/** What a proxy follows that connects while the release is invalid. */
function fallback(values: object): MeshRelease {
  const result = read(values);
  if ('release' in result) throw new Error('the release is valid');
  return result.fallback;
}

it.each([
  { alow: [] },
  { allow: [{}] },
  { allow: [{ plaintext: false }] },
  { allow: [{ from: [] }] },
  { allow: [{ from: ['shop*'] }] },
  { allow: [{ from: ['shop'], methods: ['get'] }] },
  { deny: [{ from: ['shop'], plaintext: true }] },
  ...['', 'admin', '/a/../b', '/a//b', '/a/*/b', '/a?b', '/a%2Fb'].map((path) => ({
    deny: [{ from: ['*'], paths: [path] }],
  })),
  null,
])('closes only the service whose policy is invalid: %j', (tea) => {
  const release = fallback({ meshSecurity: { audit: true, services: { tea, milk: ONLY_SHOP } } });
  expect(release.policyOf('tea')).toEqual(CLOSED);
  expect(release.policyOf('milk')).toEqual({ mtls: 'permissive', audit: true, deny: [], ...ONLY_SHOP });
});

it.each([null, 'strict', { mtls: true }, { service: {} }, { services: [] }])(
  'closes all services if the section is %j',
  (meshSecurity) => {
    expect(fallback({ meshSecurity }).policyOf('tea')).toEqual(CLOSED);
  },
);

it('keeps the rules of a release whose routes are invalid', () => {
  const release = fallback({ services: { milk: { timeout: 1 } }, meshSecurity: { services: { tea: ONLY_SHOP } } });
  expect(release.policyOf('tea')).toMatchObject(ONLY_SHOP);
});

it("changes no resource of other services or of callers when one service's rules change", () => {
  const inbound = {
    address: '127.0.0.1',
    port: 1,
    application: { address: '127.0.0.1', port: 2 },
    protocol: 'tcp',
  } as const;
  const [before, after] = [{}, { mtls: 'strict', ...ONLY_SHOP }].map((tea) => {
    const { release } = read({ meshSecurity: { services: { tea } } }) as { release: MeshRelease };
    const others = [
      ...release.clusters(['milk', 'tea'], 'corral'),
      release.outboundRoutes(['milk', 'tea']),
      release.inboundRoutes('milk', 'corral'),
      release.inboundListener(inbound, 'milk', 'corral'),
    ];
    return { own: release.inboundRoutes('tea', 'corral').version, others: others.map(({ version }) => version) };
  });
  expect(after!.others).toEqual(before!.others);
  expect(after!.own).not.toBe(before!.own);
});
