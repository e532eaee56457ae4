/** Contexts, and the commands that work on single keys. */
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ConfigStore, publish, type SnapshotValidator, subscribe } from '@corral/live-config';
import { PlatformClient } from '@corral/platform-client';
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import type { CliStage } from './cli-stage.js';

export function environmentsSuite(stage: CliStage): void {
  const variables = process.env;
  let name: string;
  let url: string;
  const run = async (line: string): Promise<string> => (await stage.run('context', line)).join(' ');

  beforeEach(async () => {
    [name, url] = [stage.newName(), stage.platforms[0]!.url];
    process.env = { ...variables, XDG_CONFIG_HOME: stage.file(name) };
    await run(`context set prod --url ${url} --token-file ${stage.file('team')}`);
    await run('context set staging --server test-ensemble:2181');
    await run('context use prod');
  });
  afterEach(() => void (process.env = variables));

  it('keeps contexts private, and prints the target of a write', async () => {
    expect(statSync(stage.file(`${name}/corral/contexts.json`)).mode & 0o777).toBe(0o600);
    expect(await run(`config set shop/${name} a=1`)).toBe(`0 released shop/${name} 1\ncorral: target: prod (${url})\n`);
    expect(await run('delete /a')).toMatch(/^2 .*the context prod has only a URL/);
  });

  it('refuses to choose a context that a variable would override', async () => {
    process.env['CORRAL_URL'] = url;
    expect(await run('context use staging')).toMatch(/^2 .*unset CORRAL_URL/);
    expect(await run('context use prod')).toMatch(/^0 using prod/);
  });

  it('refuses to run a program with only the last of two applications', async () => {
    const line = `run --once --file ${stage.file('a.json')} --config shop/shared --config shop/web`;
    expect(await run(line)).toMatch(/^2 .*takes one application/s);
  });

  it('sends the token of a context to no address that a flag, a file or a variable names', async () => {
    const other = stage.platforms[1]!.url;
    expect(await run(`config list --url ${other}`)).toContain('requires a token');
    expect(await run(`config list --context prod --url ${other}`)).toMatch(/^2 .*not both/);
    writeFileSync(stage.file('run.yaml'), `url: ${other}`);
    expect(
      await run(`run --options ${stage.file('run.yaml')} --config shop/web --once --file ${stage.file('a.json')}`),
    ).toContain(`target: ${other} (no context)`);
    expect(await run('run --mesh --mesh-platform 127.0.0.1:1')).toMatch(/^2 .*not sent to --mesh-platform/);
    process.env['CORRAL_URL'] = other;
    expect(await run('config list')).toContain('requires a token');
  });

  it('prefers a variable to the current context, and a named context to a variable', async () => {
    process.env['CORRAL_TOKEN'] = 'of-another-environment';
    expect(await run('config list')).toContain('rejected the token');
    expect(await run('config list --context prod')).toMatch(/^0 /);
  });

  it('previews an import and a copy with at most three requests, however many applications there are', async () => {
    for (const [i, content] of ['a: 1', 'a: 2', 'a: 3', 'a: ['].entries()) {
      mkdirSync(stage.file(`${name}-folder/app${i}`), { recursive: true });
      writeFileSync(stage.file(`${name}-folder/app${i}/main.yaml`), content);
    }
    await stage.result(publish(stage.client, `${name}/app0`, 'a: 1'));
    const requests = jest.spyOn(PlatformClient.prototype, 'request');
    const [, rows] = await stage.run(
      'platform',
      `config import corral ${stage.file(`${name}-folder`)} --namespace ${name} --dry-run`,
    );
    const importCount = requests.mock.calls.length;
    const [code] = await stage.run('platform', `config copy ${name}/app0 shop/${name} --dry-run`);
    const copyCount = requests.mock.calls.length - importCount;
    requests.mockRestore();
    expect(rows).toMatch(/app0 .*unchanged\n.*app1 .*would be released\n.*app2 .*would be released\n.*app3 .*failed/);
    expect([importCount, code, copyCount]).toEqual([3, 0, 3]);
  });

  it('imports only what has changed in the source since the last import', async () => {
    mkdirSync(stage.file(`${name}-nacos/DEFAULT_GROUP`), { recursive: true });
    const importing = (content: string, flags = ''): Promise<string> => {
      writeFileSync(stage.file(`${name}-nacos/DEFAULT_GROUP/${name}.yaml`), content);
      return run(`config import nacos ${stage.file(`${name}-nacos`)} --namespace shop${flags}`);
    };
    await importing('pool: 5\nhost: a\nold: 1\n');
    await run(`config set shop/${name} pool=50`);
    expect(await importing('pool: 5\nhost: a\nold: 1\n')).toMatch(/^0 .*unchanged/s);
    await importing('pool: 5\nhost: b\n');
    expect(await run(`config get shop/${name} main`)).toBe('0 pool: 50\nhost: b\n');
    await importing('pool: 5\nhost: b\n', ' --reapply');
    expect(await run(`config get shop/${name} main`)).toBe('0 pool: 5\nhost: b\n');
  });

  it('deletes a key that an export has lost while it gains a document', async () => {
    const folder = stage.file(`${name}-apollo/apollo/${name}/DEV`);
    mkdirSync(folder, { recursive: true });
    const importing = (documents: Record<string, string>): Promise<string> => {
      for (const [each, content] of Object.entries(documents))
        writeFileSync(`${folder}/${name}+default+${each}.properties`, content);
      return run(`config import apollo ${stage.file(`${name}-apollo`)} --namespace shop`);
    };
    await importing({ application: 'pool=5\nold=1\n' });
    await run(`config set shop/${name} pool=50`);
    await importing({ alipay: 'url=a\n', application: 'pool=5\n' });
    expect(await run(`config get shop/${name} application`)).toBe('0 pool=50\n');
  });

  const asAdmin = async (line: string): Promise<string> => (await stage.run('platform', line)).join(' ');

  /** Writes an export of Apollo in which `web` and `cart` are associated with the public namespace of `infra`. */
  function apolloExport(): (content: string, flags?: string) => Promise<string> {
    const folder = stage.file(`${name}-public`);
    mkdirSync(`${folder}/DEV`, { recursive: true });
    const write = (file: string, content: string): void => writeFileSync(`${folder}/${file}`, content);
    write('infra+team.db.appnamespace.metadata', '{"name":"team.db","appId":"infra","isPublic":true}');
    write('DEV/web+default+team.db.properties', 'pool=9\n');
    write('DEV/cart+default+team.db.properties', '[]');
    return (content, flags = '') => {
      write('DEV/infra+default+team.db.properties', content);
      return asAdmin(`config import apollo ${folder} --namespace ${name}${flags}`);
    };
  }
  async function valuesOf(application: string): Promise<unknown> {
    // The platform may have written through another member than the one that this client reads from.
    await stage.result(stage.client.sync('/'));
    return (await stage.result(new ConfigStore(stage.client).effective({ namespace: name, application }))).values;
  }

  it("stores a public namespace of Apollo once, and follows the export's later keys", async () => {
    const importing = apolloExport();
    await asAdmin(`config set ${name} --shared own={unencrypted}mine`);
    expect(await importing('host=a\npool=5\nold=1\n')).toMatch(/^0 /);
    expect(await asAdmin(`config set ${name} team.db.host={unencrypted}b`)).toMatch(/^0 /);
    expect([await valuesOf('web'), await valuesOf('cart')]).toEqual([
      { host: 'b', pool: '9', old: '1' },
      { host: 'b', pool: '5', old: '1' },
    ]);
    expect(await importing('host=a\npool=6\nnew=2\n')).toMatch(/^0 /);
    expect(await valuesOf('cart')).toEqual({ host: 'b', pool: '6', new: '2' });
    expect(await importing('host=a\npool=6\nnew=2\n')).not.toMatch(/release \d|failed/);
    expect(await asAdmin(`config get ${name} corral-shared`)).toContain('mine');
  });

  it('encrypts the password of a public namespace, and no other value', async () => {
    const importing = apolloExport();
    expect(await importing('host=alpha\npassword=first-81x\n')).toMatch(/^0 /);
    const shared = await asAdmin(`config get ${name} corral-shared`);
    expect([shared.includes('alpha'), shared.includes('first-81x')]).toEqual([true, false]);
  });

  it('keeps the copies of an earlier import of a public namespace, until --reapply', async () => {
    const importing = apolloExport();
    await asAdmin(`config set ${name}/cart --document team.db host=a`);
    expect(await importing('host=a\n')).toMatch(/^0 /);
    expect(await asAdmin(`config get ${name}/cart team.db`)).not.toContain('corral:shared');
    expect(await importing('host=a\n', ' --reapply')).toMatch(/^0 /);
    expect(await asAdmin(`config get ${name}/cart team.db`)).toContain('{corral:shared:team.db.host}');
  });

  it('keeps an edit after an import whose change had been made by hand already', async () => {
    mkdirSync(stage.file(`${name}-nacos/DEFAULT_GROUP`), { recursive: true });
    const importing = (content: string): Promise<string> => {
      writeFileSync(stage.file(`${name}-nacos/DEFAULT_GROUP/${name}.yaml`), content);
      return run(`config import nacos ${stage.file(`${name}-nacos`)} --namespace shop`);
    };
    await importing('pool: 5\n');
    await run(`config set shop/${name} pool=50`);
    await importing('pool: 50\n');
    await run(`config set shop/${name} pool=60`);
    expect(await importing('pool: 50\n')).toMatch(/^0 .*unchanged/s);
    expect(await run(`config get shop/${name} main`)).toBe('0 pool: 60\n');
  });

  it('asks the surviving replicas about an import into a removed application', async () => {
    const scope = { namespace: name, application: 'app' };
    await stage.result(publish(stage.client, scope, 'a: 1'));
    const validators: SnapshotValidator[] = [({ get }) => (get('a') === 2 ? [{ path: 'a', message: 'is even' }] : [])];
    const replica = await stage.result(subscribe(stage.client, scope, { validators }));
    await stage.result(new ConfigStore(stage.client).remove(scope, { force: true }));
    mkdirSync(stage.file(`${name}-removed/app`), { recursive: true });
    writeFileSync(stage.file(`${name}-removed/app/main.yaml`), 'a: 2');
    const command = `config import corral ${stage.file(`${name}-removed`)} --namespace ${name}`;
    const [code, rows] = await stage.run('platform', command);
    await stage.result(replica.close());
    expect([code, rows]).toEqual([1, expect.stringContaining('is even')]);
  });

  it('promotes only the chosen key between contexts, and records its source', async () => {
    await stage.result(publish(stage.client, `${name}/web`, 'flag: true\nhost: a\n'));
    await stage.result(publish(stage.client, `shop/${name}`, '# ours\nhost: b\nflag: false\nold: 1\n'));
    expect(await run(`config diff staging:${name}/web shop/${name}`)).toMatch(/flag +true +false/);
    expect(await run(`config promote-keys staging:${name}/web shop/${name} flag`)).toContain('flag: false -> true');
    await run(`config unset shop/${name} old`);
    expect(await run(`config get shop/${name} main`)).toBe('0 # ours\nhost: b\nflag: true\n');
    expect(await run(`config history shop/${name}`)).toContain(`promoted from staging:${name}/web release 1`);
    await stage.result(new ConfigStore(stage.client).setPolicy(name, { environmentKeys: ['host'] }));
    expect(await run(`config copy ${name}/web shop/${name} --context staging`)).toContain(
      'host belongs to its environment',
    );
  });

  it('copies between contexts, but no key that belongs to its environment', async () => {
    await stage.result(publish(stage.client, `${name}/web`, 'host: a\n'));
    expect(await run(`config copy staging:${name}/web prod:shop/${name}`)).toContain(`target: prod (${url})`);
    expect(await run(`config history shop/${name}`)).toContain(`copy of staging:${name}/web 1`);
    await stage.result(new ConfigStore(stage.client).setPolicy(name, { environmentKeys: ['host'] }));
    await run(`context set admin --url ${url} --token-file ${stage.file('ada')}`);
    expect(await run(`config copy staging:${name}/web admin:${name}/api`)).toContain('host belongs to its environment');
  });

  it('copies or replaces secrets between contexts only on request, and encrypts them with the keys of the target', async () => {
    process.env['CORRAL_CONFIG_KEYS'] = `staging:${Buffer.alloc(32, 9).toString('base64')}`;
    process.env['CORRAL_SERVER'] = 'test-ensemble:2181';
    await run('context set staging --from-env');
    delete process.env['CORRAL_CONFIG_KEYS'];
    delete process.env['CORRAL_SERVER'];
    await run(`config set ${name}/web word={encrypt}hunter2 --context staging`);
    const copy = `config copy staging:${name}/web shop/${name}`;
    const requests = jest.spyOn(PlatformClient.prototype, 'request');
    expect(await run(`${copy} --dry-run`)).toMatch(/^1 .*main of staging:.* has secrets.*--with-secrets/s);
    expect(JSON.stringify(requests.mock.calls)).not.toContain('hunter2');
    expect(await run(`${copy} --with-secrets`)).toMatch(/^0 (?!.*hunter2)/s);
    expect(await run(`config get shop/${name} main`)).toContain('{aes-gcm:1}');
    const subscription = await stage.result(subscribe(stage.client, `shop/${name}`, { keys: stage.keys }));
    expect(subscription.current.get('word')).toBe('hunter2');
    await stage.result(subscription.close());

    await run(`config set ${name}/plain port=1 --document other --context staging`);
    const plain = `config copy staging:${name}/plain shop/${name}`;
    expect(await run(`${plain} --prune`)).toMatch(/^1 .*main of prod:.* has secrets.*--with-secrets/s);
    expect(await run(plain)).toMatch(/^0 /);
  });

  it("promotes from one environment's profile to that of the other, and still creates any other profile", async () => {
    const promote = `config promote-keys staging:${name}/web shop/${name} --all --profiles`;
    await run(`config set ${name}/web port=2 added=1 --profile dev --context staging`);
    await run(`config set ${name}/web vat=19 --profile eu --context staging`);
    await run(`config set shop/${name} port=1 --profile prod`);
    expect(await run(`${promote} dev`)).toMatch(/^[12] .*--profiles dev,prod/s);
    await run(`${promote} dev,prod`);
    expect(await run(`config get shop/${name} main --profile prod`)).toBe('0 port: 2\nadded: 1\n');
    await run(`${promote} eu`);
    expect(await run(`config get shop/${name} main --profile eu`)).toBe('0 vat: 19\n');
  });

  it('promotes into the named profile of an environment that has no values yet', async () => {
    await run(`config set ${name}/web port=2 --profile dev --context staging`);
    await run(`config promote-keys staging:${name}/web shop/${name} --all --profiles dev,prod`);
    expect(await run(`config get shop/${name} main --profile prod`)).toBe('0 port: 2\n');
  });

  it('names the context in the rollbacks that it suggests', async () => {
    for (const words of [`${name}/web a=1`, `${name}/web a=2`, `${name}/web a=3`]) {
      await run(`config set ${words} --context staging`);
      await stage.pass(1000);
    }
    const warn = jest.spyOn(console, 'error').mockImplementation(() => undefined);
    for (const release of ['', ' 0']) await run(`config rollback ${name}/web${release} --context staging`);
    for (const hint of [`rollback ${name}/web 1 --context staging`, '4 --context staging" restores'])
      expect(warn).toHaveBeenCalledWith(expect.stringContaining(hint));
  });

  it('warns that a profile hides a value that is set', async () => {
    await run(`config set shop/${name} a=1 --profile eu`);
    const warn = jest.spyOn(console, 'error').mockImplementation(() => undefined);
    await run(`config set shop/${name} a=2`);
    expect(warn).toHaveBeenCalledWith(expect.stringMatching(/eu\/main overrides a; .*--profile eu/));
  });

  it('searches only what the token may read, and prints no control character', async () => {
    for (const scope of [`${name}/web`, `shop/${name}`])
      await stage.result(publish(stage.client, scope, { host: `db-${name}\u009b` }));
    expect(await run(`config search db-${name}`)).toMatch(/^0 scope.*\nshop\/.*\?\n$/);
    expect(await run(`config get shop/${name}`)).toBe(`0 host: "db-${name}\\u009b"\n`);
  });
}
