import { beforeAll, describe, expect, it } from '@jest/globals';
import { type Violation, violationsIn } from './planted-tree.js';
import { layerTable } from './repository.js';

const use = (...specifiers: string[]): string =>
  specifiers.map((specifier, i) => `import * as m${i} from '${specifier}';\nexport const v${i} = m${i};\n`).join('');

/** Files that each break one rule: the rule, then the file, then its text. */
const planted: readonly (readonly [rule: string, file: string, text: string])[] = [
  ['layer-model', 'libs/core/model/src/upward.ts', use('@corral/znode')],
  ['layer-zab', 'libs/core/zab/src/sideways.ts', use('@corral/model')],
  ['layer-wire', 'libs/core/wire/src/upward.ts', use('@corral/net')],
  ['layer-member', 'libs/core/member/src/knows-storage.ts', use('@corral/storage')],
  ['layer-storage', 'libs/core/storage/src/ships-a-fake.ts', use('@corral/storage-memory')],
  ['layer-znode', 'libs/core/znode/src/type-only.ts', "export type { It } from '@corral/wire';\n"],
  ['layer-znode-tests', 'libs/core/znode/src/upward.spec.ts', use('@corral/net')],
  ['types-only-console', 'apps/console/src/code-of-the-platform.ts', use('@corral/platform-client')],
  ['platform-core', 'apps/platform/src/core/upward.ts', use('../transport/inside.js')],
  ['platform-transport', 'apps/platform/src/transport/upward.ts', use('../features/inside.js')],
  ['platform-features', 'apps/platform/src/features/upward.ts', use('../protocols/inside.js')],
  ['platform-protocols', 'apps/platform/src/protocols/upward.ts', use('../inside.js')],
  ['live-config-values', 'libs/modules/live-config/src/values/upward.ts', use('../store/inside.js')],
  ['live-config-plan', 'libs/modules/live-config/src/plan/upward.ts', use('../store/inside.js')],
  ['layer-sdk', 'libs/services/sdk/src/extension.ts', use('@corral/agent')],
  ['modules-know-no-protocol', 'libs/modules/live-config/src/knows-mesh.ts', use('@corral/mesh')],
  ['modules-know-no-protocol', 'libs/modules/registry/src/knows-consul.ts', use('@corral/consul')],
  ['layer-sdk', 'libs/services/sdk/src/server-entry.ts', use('@corral/serving')],
  ['layer-api', 'libs/api/api/src/server-entry.ts', use('@corral/serving')],
  ['replication-is-behind-an-interface', 'libs/modules/failover/src/steps.ts', use('./replication/inside.js')],
  ['npm-net', 'libs/core/net/src/from-npm.ts', use('left-pad')],
  ['pure-means-pure', 'libs/common/primitives/src/node-inside.ts', use('node:fs')],
  ['pure-means-pure', 'libs/core/znode/src/npm-inside.ts', use('left-pad')],
  ['bytes-do-no-io', 'libs/core/wire/src/socket.ts', use('node:net')],
  ['nest-lives-at-the-edges', 'libs/core/member/src/nest.ts', use('@nestjs/common')],
  ['lmdb-has-one-home', 'libs/core/storage/src/log/lmdb.ts', use('lmdb')],
  ['entry-points-only', 'libs/core/net/src/deep-import.ts', use('../../wire/src/inside.js')],
  ['entry-points-only-from-test', 'test/system/deep-import.ts', use('../../libs/core/wire/src/inside.js')],
  ['internal-is-for-siblings', 'apps/demo/src/internal.ts', use('@corral/client/internal')],
  ['testing-uses-entry-points', 'libs/core/znode/testing/inside.ts', use('../src/inside.js')],
  ['no-cycles', 'libs/core/net/src/cycle-a.ts', use('./cycle-b.js')],
  ['shipping-code-never-imports-test-code', 'libs/core/net/src/ships-a-spec.ts', use('./some.spec.js')],
  ['shipping-code-never-imports-test-code', 'libs/core/net/src/ships-a-fake.ts', use('./some.fake.js')],
  ['shipping-code-never-imports-test-code', 'libs/core/storage/src/ships-fixtures.ts', use('@corral/znode/testing')],
  ['shipping-code-never-imports-test-code', 'libs/core/net/src/ships-jest.ts', use('@jest/globals')],
  ['no-unresolved', 'libs/core/net/src/nowhere.ts', use('@corral/nowhere')],
];

/** The files that the planted files import. */
const scenery = {
  'apps/platform/src/inside.ts': 'export {};\n',
  'apps/platform/src/protocols/inside.ts': use('../features/inside.js'),
  'apps/platform/src/features/inside.ts': use('../transport/inside.js'),
  'apps/platform/src/transport/inside.ts': 'export {};\n',
  'libs/modules/live-config/src/store/inside.ts': 'export {};\n',
  'libs/modules/failover/src/replication/inside.ts': 'export {};\n',
  'libs/core/wire/src/inside.ts': 'export {};\n',
  'libs/core/znode/src/inside.ts': 'export {};\n',
  'libs/core/net/src/cycle-b.ts': use('./cycle-a.js'),
  'libs/core/net/src/some.spec.ts': 'export {};\n',
  'libs/core/net/src/some.fake.ts': use('@jest/globals'),
};

/** Files that look suspicious and break nothing. */
const innocent = {
  'libs/core/storage/src/lmdb/tree.ts': use('lmdb'),
  'libs/core/storage/src/import.ts': use('@corral/wire'),
  'libs/core/znode/src/innocent.spec.ts': use('@jest/globals', '@corral/znode/testing'),
  'libs/core/net/src/innocent.spec.ts': use('@corral/storage-memory'),
  'libs/modules/registry/src/sibling.ts': use('@corral/client/internal'),
  'apps/console/src/types.ts': "export type { It } from '@corral/platform-client';\n",
  'libs/services/sdk/src/types.ts': "export type { It } from '@corral/live-config';\n",
  'libs/extensions/xds/src/server-entry.ts': use('@corral/serving'),
  'libs/modules/live-config/src/subscription/downward.ts': use('../store/inside.js'),
  'libs/core/wire/src/buffer.ts': use('node:buffer'),
  'libs/core/znode/testing/innocent.ts': use('@corral/znode'),
  'apps/coordinator/src/nest.ts': use('@nestjs/common'),
  'test/system/innocent.ts': use('@corral/wire/testing'),
};

describe('the import checker', () => {
  let violations: Violation[] = [];

  beforeAll(() => {
    const files = Object.fromEntries(planted.map(([, file, text]) => [file, text]));
    violations = violationsIn({ ...scenery, ...innocent, ...files });
  });

  it.each(planted)('reports %s in %s', (rule, file) => {
    expect(violations).toContainEqual({ rule, from: file });
  });

  it.each(Object.keys(innocent))('says nothing about %s', (file) => {
    expect(violations.filter(({ from }) => from === file)).toEqual([]);
  });

  it('has a layer rule for every package in the table', () => {
    const targets = Object.entries(layerTable.layers).map(([name, layer]) => {
      const forbidden = Object.keys(layerTable.layers).find(
        (other) => other !== name && !layer.mayImport.includes(other),
      );
      return [name, `${layer.home}/src/astray.ts`, `@corral/${forbidden}`] as const;
    });
    const found = violationsIn(Object.fromEntries(targets.map(([, file, target]) => [file, use(target)])));
    for (const [name, file] of targets) expect(found).toContainEqual({ rule: `layer-${name}`, from: file });
  });
});
