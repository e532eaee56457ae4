import { expect, it } from '@jest/globals';
import { loadAssignment, type MeshInstance, type ZoneOrder } from './endpoints.js';

const ORDER: ZoneOrder = { balancing: undefined, ownZone: '' };

const instance = (last: number, more: Partial<MeshInstance> = {}): MeshInstance => ({
  address: `127.0.0.${last}`,
  port: 80,
  zone: 'a',
  version: undefined,
  weight: 1,
  health: 'healthy',
  ...more,
});

interface Assignment {
  readonly endpoints: readonly {
    readonly locality: { readonly zone: string };
    readonly priority: number;
    readonly loadBalancingWeight: { readonly value: number };
    readonly lbEndpoints: readonly {
      readonly endpoint: { readonly address: { readonly socketAddress: { readonly address: string } } };
      readonly healthStatus: string;
      readonly loadBalancingWeight: { readonly value: number };
    }[];
  }[];
}

/** Formats each locality as `zone:priority address=health*weight …`. */
const shown = (instances: readonly MeshInstance[], order = ORDER): string[] =>
  (loadAssignment('tea', instances, order) as unknown as Assignment).endpoints.map(
    ({ locality, priority, lbEndpoints }) =>
      [
        `${locality.zone}:${priority}`,
        ...lbEndpoints.map(
          ({ endpoint, healthStatus, loadBalancingWeight: { value } }) =>
            `${endpoint.address.socketAddress.address.slice(8)}=${healthStatus}*${value}`,
        ),
      ].join(' '),
  );

it('says of each instance whether it takes work, and its share, and leaves out those that drain', () => {
  const instances = [
    instance(1, { weight: 3 }),
    instance(2, { health: 'draining' }),
    instance(3, { health: 'unhealthy' }),
    instance(4, { weight: 0 }),
  ];
  expect(shown(instances)).toEqual(['a:0 1=HEALTHY*3 3=UNHEALTHY*1']);
});

it('is the same for the same instances in any order', () => {
  const instances = [instance(1), instance(2, { zone: 'b' }), instance(3)];
  expect(loadAssignment('tea', instances, ORDER)).toEqual(loadAssignment('tea', instances.reverse(), ORDER));
});

it('names an address once, with the registration that takes work', () => {
  expect(shown([instance(1, { health: 'unhealthy' }), instance(1)])).toEqual(['a:0 1=HEALTHY*1']);
});

it('scales weights that are fractions or do not fit into 32 bits', () => {
  expect(shown([instance(1, { weight: 0.5 }), instance(2, { weight: 1 })])).toEqual([
    'a:0 1=HEALTHY*50000 2=HEALTHY*100000',
  ]);
  const heavy = Array.from({ length: 5_000 }, (_, i) => instance(1, { port: i + 1, weight: 1_000_000 }));
  const [zone] = (loadAssignment('tea', heavy, ORDER) as unknown as Assignment).endpoints;
  expect(zone!.loadBalancingWeight.value).toBeLessThan(2 ** 32);
});

it('puts the own zone first if it is to be so, then zones in their order, without gaps', () => {
  const instances = ['a', 'b', 'c', 'd'].map((zone, i) => instance(i, { zone }));
  const zones = (order: ZoneOrder): string =>
    shown(instances, order)
      .map((each) => each.split(' ')[0])
      .join(' ');
  expect(zones(ORDER)).toBe('a:0 b:0 c:0 d:0');
  expect(zones({ balancing: { ownZoneFirst: true }, ownZone: 'c' })).toBe('a:1 b:1 c:0 d:1');
  expect(zones({ balancing: { ownZoneFirst: true, zones: ['d', 'x', 'a'] }, ownZone: 'c' })).toBe('a:2 b:3 c:0 d:1');
  expect(zones({ balancing: { ownZoneFirst: true }, ownZone: 'elsewhere' })).toBe('a:0 b:0 c:0 d:0');
});

const EU: ZoneOrder = { balancing: { ownZoneFirst: true }, ownZone: 'a', ownRegion: 'eu' };
const IN_REGIONS = [
  instance(1, { region: 'eu' }),
  instance(2, { region: 'eu', zone: 'b' }),
  instance(3, { region: 'us' }),
];

it('puts the own zone first, then the own region, then a zone of the same name elsewhere', () => {
  expect(shown(IN_REGIONS, EU)).toEqual(['a:0 1=HEALTHY*1', 'b:1 2=HEALTHY*1', 'a:2 3=HEALTHY*1']);
});

it('leaves other regions out during a cut, if load would spill over to them', () => {
  const cutOff = { ...EU, isCutOff: true };
  expect(shown(IN_REGIONS, cutOff)).toHaveLength(3);
  const draining = instance(4, { region: 'eu', health: 'draining' });
  expect(shown([...IN_REGIONS, draining], cutOff)).toEqual(['a:0 1=HEALTHY*1', 'b:1 2=HEALTHY*1']);
  expect(shown([IN_REGIONS[2]!, draining], cutOff)).toEqual(['a:0', 'a:1 3=HEALTHY*1']);
});

it('lists a zone once for instances with an empty region and without one, because gRPC rejects duplicates', () => {
  expect(shown([instance(1, { region: '' }), instance(2)], EU)).toEqual(['a:0 1=HEALTHY*1 2=HEALTHY*1']);
});
