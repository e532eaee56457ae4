/** Every command of `corral` explains itself, and its examples work as they are printed. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessEnsemble } from '../../../harness/index.js';
import { type CommandHelp, Commands } from './commands.js';
import { Stage } from './stage.js';

/** Examples that need what this test does not have, and where they are tried instead. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  'corral acl close acl.yaml --apply': 'test/system/e2e/production.spec.ts',
  'corral bridge consul 127.0.0.1:8500 --service "shop-*"': 'test/ecosystem/consul',
  'corral certificate billing --ca shop/ca': 'test/system/e2e/production.spec.ts',
  'corral certificate member-1 --ca shop/ca --hosts zk1.shop,127.0.0.1': 'test/system/e2e/production.spec.ts',
  'corral cluster init shop --hosts a.shop,b.shop,c.shop --name corral.shop': 'test/system/chaos/hosts',
  'corral cluster restore shop backups/ --hosts x.shop,y.shop,z.shop': 'test/system/chaos/hosts',
  'corral cluster status shop': 'test/system/chaos/hosts',
  'corral cluster add shop d.shop --replace c.shop': 'test/system/chaos/hosts',
  'corral cluster delete shop e.shop': 'test/system/chaos/hosts',
  'corral cluster client shop orders --failover orders-db': 'test/system/chaos/hosts',
  'corral cluster name shop corral.shop': 'test/system/chaos/hosts',
  'corral cluster rotate-token shop': 'test/system/chaos/hosts',
  'corral cluster rotate-ca shop': 'test/system/chaos/hosts',
  'corral token issue web writer:services=web reader:namespace=shop/web': 'test/system/chaos/hosts',
  'corral token rotate web --grace 1h': 'test/system/chaos/hosts',
  'corral token grant web writer:services=web reader:namespace=shop': 'test/system/chaos/hosts',
  'corral config approve bank ID': 'test/virtual/contract/interfaces/delivery.suite.ts',
  'corral config reject bank ID "not today"': 'test/virtual/contract/interfaces/delivery.suite.ts',
  'corral evacuate web-7 --dry-run': 'test/virtual/contract/drains',
  'corral evacuate web-7 --timeout 5m': 'test/virtual/contract/drains',
  'corral evacuate web-7 --undo': 'test/virtual/contract/drains',
  'corral export data zookeeper-data': 'test/ecosystem/programs/foreign/export.spec.ts',
  'corral failover check --driver postgres --config db-1.yaml': 'test/ecosystem/databases',
  'corral failover confirm orders-db': 'test/system/e2e/failover',
  'corral failover maintenance start orders-db': 'test/ecosystem/databases/procedures.spec.ts',
  'corral failover maintenance end orders-db --dry-run': 'test/ecosystem/databases/procedures.spec.ts',
  'corral failover reseed orders-db db-2': 'test/ecosystem/databases/procedures.spec.ts',
  'corral failover restart orders-db': 'test/ecosystem/databases',
  'corral failover restart orders-db db-2': 'test/ecosystem/databases',
  'corral failover proxy orders-db --listen 127.0.0.1:6432': 'test/ecosystem/databases',
  'corral failover run orders-db --driver postgres --config db-1.yaml': 'test/ecosystem/databases',
  'corral health': 'apps/cli/src/commands/monitoring/health.spec.ts',
  'corral health 127.0.0.1:8180 127.0.0.1:8181': 'apps/cli/src/commands/monitoring/health.spec.ts',
  'corral init --production shop --members zk1.shop,zk2.shop,zk3.shop': 'test/system/e2e/production.spec.ts',
  'corral init --production try-out': 'test/system/e2e/production.spec.ts',
  'corral lane add pr-42 pricing': 'test/system/e2e/lanes',
  'corral lane proxy pr-42 gateway': 'test/system/e2e/lanes',
  'corral members add "4=zk4:2888:3888;2181"': 'test/system/apache/ensemble/reconfig.spec.ts',
  'corral members lead 2': 'test/system/apache/ensemble/reconfig.spec.ts',
  'corral members promote 4': 'test/system/apache/ensemble/reconfig.spec.ts',
  'corral members delete 1 2': 'test/system/apache/ensemble/reconfig.spec.ts',
  'corral mesh ca bundle': 'test/system/e2e/platform/identity.spec.ts',
  'corral mesh ca rotate': 'test/system/e2e/platform/identity.spec.ts',
  'corral mesh ca status': 'test/system/e2e/platform/identity.spec.ts',
  'corral mesh certificate shop identity': 'test/system/e2e/platform/identity.spec.ts',
  'corral platform --server 127.0.0.1:2181': 'test/system/e2e/platform',
  'corral recover member.cfg': 'apps/cli/src/recovery',
  'corral serve': 'test/ecosystem/manual/quick-start',
  'corral serve zoo.cfg': 'apps/cli/src/cli.spec.ts',
  'corral service top pricing': 'test/virtual/contract/run/metrics.suite.ts',
  'corral service top pricing -o json': 'test/virtual/contract/run/metrics.suite.ts',
  'corral shell': 'test/system/e2e/corral-command.spec.ts',
  'corral shell --server 127.0.0.1:2181': 'test/system/e2e/corral-command.spec.ts',
};

/** These commands run until Ctrl-C. */
const ENDLESS = /^corral (?:watch|service watch|service register|timeline .*--follow) /;

/** These functions create what an example needs before it runs. */
const BEFORE: Readonly<Record<string, (stage: Stage) => Promise<unknown>>> = {
  'corral create /shop/price 10 --parents': ({ client }) => client.deleteRecursive('/shop'),
  'corral jobs list': (stage) => stage.startJob(),
  'corral jobs stop billing.nightly-report': (stage) => stage.beginLongRun(),
  'corral stat /shop/price': (stage) => stage.makeZnodes(),
  'corral service deregister orders-db primary': () =>
    commands.run(['service', 'register', 'orders-db', '127.0.0.1:5432', '--static', '--id', 'primary']),
  'corral service report orders-db replica backup passing': () =>
    commands.run('service register orders-db 127.0.0.1:5433 --static --id replica --check-ttl backup=1h'.split(' ')),
  'corral config remove-subscriber shop/web web-3': (stage) => stage.subscribe('web-3'),
  'corral config promote shop/web': (stage) => stage.publish('main', { gradual: true }),
  // The folder is applied first, because `plan` exits with 0 only if nothing would change.
  'corral config plan from-corral --namespace live': () =>
    commands.run(['config', 'apply', 'from-corral', '--namespace', 'live']),
  'corral config delete shop/web logging': (stage) => stage.publish('logging'),
  'corral config delete shop/old --all': () => commands.run(['config', 'set', 'shop/old', 'a=1']),
  'corral config export shop shop-config': (stage) => stage.publish('main'),
};

/** The examples contain these placeholders, whose real values are known only when the test runs. */
const KNOWN_LATER: Readonly<Record<string, (stage: Stage) => Promise<string> | string>> = {
  '127.0.0.1:2181': ({ servers }) => servers,
  '0x10000abcd0000': (stage) => stage.idleSession(),
  HASH: (stage) => stage.planHash(),
  ID: async () => {
    const at = `${new Date(Date.now() + 86_400_000).toISOString().slice(0, 10)} 18:00 UTC`;
    const { output } = await commands.run(['config', 'set', 'shop/web', 'later=1', '--at', at]);
    return /^scheduled shop\/web (\S+)/m.exec(output)?.[1] ?? output;
  },
};

let ensemble: ProcessEnsemble;
let stage: Stage;
let commands: Commands;
let helps: readonly CommandHelp[];

beforeAll(async () => {
  ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
  const servers = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join(',');
  const { directory } = ensemble.server(1);
  commands = new Commands(directory, {
    CORRAL_SERVER: servers,
    EDITOR: 'true',
    XDG_CONFIG_HOME: directory,
    XDG_STATE_HOME: directory,
  });
  stage = await Stage.open(servers, directory);
  helps = await commands.helps();
}, 120_000);

afterAll(async () => {
  commands.end();
  await stage.close();
  await ensemble.stop();
});

it('every help fits a terminal of 80 columns, and has examples of its command and exit codes', () => {
  expect(helps.length).toBeGreaterThan(50);
  for (const { examples, name, text } of helps) {
    expect([name, text.split('\n').filter((line) => line.length > 80)]).toEqual([name, []]);
    expect([name, examples.filter((example) => `${example} `.startsWith(`corral ${name} `)).length]).not.toEqual([
      name,
      0,
    ]);
    expect(text).toContain('\nExit codes:\n');
  }
});

it('every example works', async () => {
  const examples = helps.flatMap((help) => help.examples);
  expect(Object.keys(ELSEWHERE).filter((example) => !examples.includes(example))).toEqual([]);
  const failed: unknown[] = [];
  for (const example of examples.filter((each) => !Object.hasOwn(ELSEWHERE, each))) {
    await BEFORE[example]?.(stage);
    let line = example;
    for (const [text, value] of Object.entries(KNOWN_LATER)) {
      if (line.includes(text)) line = line.replace(text, await value(stage));
    }
    const args = Array.from(line.matchAll(/"([^"]*)"|(\S+)/g), ([, quoted, word]) => quoted ?? word ?? '').slice(1);
    const { code, output } = await commands.run(args, { isEndless: ENDLESS.test(example) });
    if (code !== 0) failed.push({ example, code, output });
  }
  expect(failed).toEqual([]);
}, 180_000);
