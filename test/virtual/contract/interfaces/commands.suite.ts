/** Runs the same command lines on the ensemble and through a platform, and tests the features that only exist through a platform. */
import { FailoverGroup } from '@corral/failover';
import { silentLogger } from '@corral/primitives';
import { describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Body } from '../support/http-api.js';
import type { Environment, InterfaceStage, Ran } from './interface-stage.js';

export function commandsSuite(stage: InterfaceStage): void {
  describe.each(['ensemble', 'platform'])('the command on the %s', (way) => {
    const environment = (): Environment => (way === 'ensemble' ? stage.direct : stage.as('root'));
    const text = (line: string): Promise<string> => stage.outputOf(line.split(' '), environment());
    const json = async (line: string): Promise<Body> => JSON.parse(await text(`${line} -o json`));

    it('refuses a new application or namespace whose name is like another', async () => {
      const warningOf = async (scope: string) =>
        (await stage.corral(['config', 'set', scope, 'n=1'], environment())).stderr;
      const namespace = `typos-of-the-${way}`;
      await warningOf(`${namespace}/pricing`);
      expect(await warningOf(`${namespace}/princing`)).toContain(`differs by one letter from ${namespace}/pricing`);
      await text(`config set ${namespace}/princing n=2 --force`);
      expect(await warningOf(`${namespace}/princing`)).toBe('');
      expect(await warningOf(`${namespace}/search`)).toBe('');
      expect(await warningOf(`${namespace}s/pricing`)).toContain('the same scope in another namespace');
      await warningOf(`${namespace}/till-of-the-${way}`);
      expect(await warningOf(`till-of-the-${way}`)).toContain(`write ${namespace}/till-of-the-${way}`);
      await text(`config set till-of-the-${way} n=1 --force`);
      await text(`config set till-of-the-${way} n=2`);
    });

    it('names the values that would arrive as something else, and refuses an empty file', async () => {
      const [scope, file] = [`${way}/doubts`, join(stage.home, 'doubts.yaml')];
      const stderrOf = async (content: string, ...words: string[]): Promise<string> => {
        writeFileSync(file, content);
        return (await stage.corral(['config', ...words], environment())).stderr;
      };
      expect(await stderrOf('a: 1\ndebug: on', 'publish', scope, file)).toContain(
        `${file}:2: debug: the value is delivered as a string`,
      );
      expect(await stderrOf('', 'set', scope, 'tag=1.10')).toBe('');
      expect(await stderrOf('a: 1.10', 'publish', scope, file)).toContain('would lose its spelling');
      expect(await stderrOf('---\n# failed\n', 'publish', scope, file)).toContain('is empty');
      expect(await stderrOf('', 'policy', way, file)).toContain('is empty');
      const comments = (...words: string[]) => stderrOf('# A=1\n', 'publish', scope, file, '--format', 'env', ...words);
      expect(await comments()).toContain('is empty; to remove');
      expect([await comments('--document', 'env'), await comments('--document', 'env')]).not.toContainEqual(
        expect.stringContaining('empty'),
      );
      expect(await json(`config get ${scope}`)).toMatchObject({ debug: 'on', tag: '1.10' });
    });

    it.each([
      ['app.ini', '; shop\n[db]\nhost = h\n', 1],
      ['app.rendered', '# shop\ndb:\n  host: h\n', 1],
      ['app.tmp', '{"a": 1}', 1],
      ['notes.txt', 'todo: all', 0],
      ['nginx.conf', '# shop\nuser www;\nenv A=b;\n', 0],
      ['logback.xml', '<a\n  b="c"/>', 0],
      ['ca.pem', '-----BEGIN CERTIFICATE-----\nAA==\n', 0],
    ])('asks for the format of a new file only if it has keys that would be lost: %s', async (name, content, code) => {
      const file = join(stage.home, name);
      const publish = (...flags: string[]): Promise<Ran> =>
        stage.corral(['config', 'publish', `texts-${way}/${name.replace('.', '-')}`, file, ...flags], environment());
      writeFileSync(file, content);
      const first = await publish();
      expect([first.code, first.stderr.includes('--format text')]).toEqual([code, code === 1]);
      expect(await publish('--format', 'text')).toMatchObject({ code: 0 });
      writeFileSync(file, `${content}\n\n`);
      expect(await publish()).toMatchObject({ code: 0 });
    });

    it('sets a value in the document that has it, and refuses a named document that is overridden', async () => {
      const scope = `${way}/overridden`;
      const warningOf = async (...words: string[]) =>
        (await stage.corral(['config', 'set', scope, ...words], environment())).stderr;
      await text(`config set ${scope} log.level=info --document properties`);
      expect(await warningOf('log.level=warn', '--document', 'main')).toContain('--document properties');
      expect(await warningOf('log.level=debug')).toBe('');
      expect(await json(`config get ${scope}`)).toEqual({ log: { level: 'debug' } });
    });

    it('warns that a rollback to release 0 empties the scope', async () => {
      const scope = `${way}/emptied`;
      const warningOf = async (release: string) =>
        (await stage.corral(['config', 'rollback', scope, release], environment())).stderr;
      await text(`config set ${scope} port=1`);
      expect(await warningOf('0')).toContain(`this empties ${scope}; "corral config rollback ${scope} 1" restores`);
      expect(await warningOf('1')).not.toContain('empties');
    });

    it('edits, reads, rolls back and removes configuration', async () => {
      const scope = `${way}/web`;
      await text(`config set ${way} region=eu`);
      expect(await json(`config set ${scope} port=1 password={encrypt}hunter2`)).toMatchObject({
        release: { release: 1 },
      });
      await text(`config set ${scope} port=2 --profile eu`);
      expect(await json(`config get ${scope} --profiles eu`)).toMatchObject({ region: 'eu', port: 2 });
      expect(await text(`config get ${scope}`)).not.toContain('hunter2');
      const schema = join(stage.home, 'schema.json');
      writeFileSync(schema, '{"properties":{"port":{"type":"integer"}}}');
      await text(`config schema ${scope} * ${schema}`);
      writeFileSync(schema, 'null');
      await expect(text(`config schema ${scope} * ${schema}`)).rejects.toThrow('holds null');
      await expect(text(`config set ${scope} port=http --profile eu`)).rejects.toThrow(/port.*integer/);
      await expect(text(`config get ${scope} other`)).rejects.toThrow(`there is no document other in ${scope}`);
      await text(`config rollback ${scope} 1`);
      expect(await json(`config history ${scope}`)).toMatchObject([{ release: 4, rollbackOf: 1 }, {}, {}, {}]);
      await text(`config delete ${scope} --all`);
      expect(await text('config list')).toMatch(new RegExp(`${scope} +0 +removed`));
    });

    it('creates and changes a group of shards', async () => {
      await text(`shard create ${way} a,b --shard-needs a:memoryMb=2`);
      await expect(text(`shard create ${way} 4`)).rejects.toThrow(`group ${way} exists`);
      const { hash } = await json(`shard plan ${way} --shards a,b,c`);
      await text(`shard apply ${way} ${hash} --shards a,b,c`);
      await text(`shard pause ${way}`);
      const { code, stdout } = await stage.corral(['shard', 'status', way, '-o', 'json'], environment());
      const definition = { shardNeeds: { a: { memoryMb: 2 } } };
      expect([code, JSON.parse(stdout)]).toMatchObject([1, { isPaused: true, unserved: ['a', 'b', 'c'], definition }]);
      expect(await json('shard list')).toContain(way);
      await expect(text(`shard owner ${way} a`)).rejects.toThrow('shard a has no owner now');
      await expect(text(`shard owner ${way} z`)).rejects.toThrow(`no shard of group ${way} has the key z`);
      await expect(text('shard status none')).rejects.toThrow('there is no group of shards none');
    });

    it('switches a failover group over', async () => {
      const stopping = new AbortController();
      const candidates = ['db-1', 'db-2'].map((id) =>
        new FailoverGroup(stage.client, way, { id, logger: silentLogger })
          .run(({ signal }) => once(signal, 'abort').then(() => undefined), { signal: stopping.signal })
          .catch(() => undefined),
      );
      try {
        const status = () => json(`failover status ${way}`);
        const isComplete = (group: Body): boolean => group.candidates.length === 2 && Boolean(group.active);
        const { active } = await stage.until('both have joined, and one is active', status, isComplete);
        const to = active.id === 'db-1' ? 'db-2' : 'db-1';
        const switched = () => json(`failover switch ${way} --to ${to}`);
        expect(await stage.until('the standby is ready', switched, () => true)).toMatchObject({ from: active.id, to });
        await stage.until('the status shows it', status, (group) => group.active.id === to);
        await expect(text('failover status none')).rejects.toThrow('no failover group none');
      } finally {
        stopping.abort();
        await stage.wait(Promise.all(candidates));
      }
    });
  });

  describe('an import from Consul', () => {
    const importKeys = (...keys: string[]): Promise<Ran> => {
      const file = join(stage.home, 'consul.json');
      writeFileSync(file, JSON.stringify(keys.map((key) => ({ key, flags: 0, value: 'Mw==' }))));
      return stage.corral(['config', 'import', 'consul', file, '--namespace', 'billing'], stage.direct);
    };

    it('says so if no key is in the namespace', async () => {
      const { code, stderr } = await importKeys('rate');
      expect(code).toBe(1);
      expect(stderr).toMatch(/no keys to import below billing\/; omit --namespace/);
    });

    it('imports nothing if it would skip keys', async () => {
      const { code, stderr, stdout } = await importKeys('billing/app/rate', 'top');
      expect([code, stdout]).toEqual([1, '']);
      expect(stderr).toMatch(/1 not imported: top; .*omit --namespace.*--force\n$/);
      expect((await importKeys('billing/app/rate')).stderr).toBe('');
    });
  });

  describe('the command through a platform', () => {
    const failureOf = async (line: string, environment: Environment): Promise<string> => {
      const { code, stderr, stdout } = await stage.corral(line.split(' '), environment);
      expect(stderr + stdout).not.toContain('secret-of');
      return `${code} ${stderr}`;
    };

    it.each([
      ['set shop/web a=1', 'editor'],
      ['edit shop/web main', 'editor'],
      ['publish shop/web FOLDER/web/main.yaml', 'editor'],
      ['rollback shop/web 0', 'editor'],
      ['reencrypt shop', 'writer'],
      ['apply FOLDER --namespace shop', 'writer'],
      ['import spring FOLDER/web --namespace shop', 'editor'],
      ['copy shop/web shop/api', 'writer'],
      ['copy shop/web prod/web', 'viewer'],
      ['get shop/web', 'viewer'],
    ])('names the role that config %s lacks', async (line, role) => {
      const folder = join(stage.home, 'denied');
      mkdirSync(join(folder, 'web'), { recursive: true });
      writeFileSync(join(folder, 'web/main.yaml'), 'a: 1');
      expect(await failureOf(`config ${line.replace('FOLDER', folder)}`, stage.as('ci'))).toContain(
        `"ci" needs the role ${role} on namespace "shop"`,
      );
    });

    it('explains a missing token, a wrong one and a missing role', async () => {
      expect(await failureOf('service list', stage.as(undefined))).toMatch(/^1 .*requires a token; set CORRAL_TOKEN/);
      expect(await failureOf('service list', stage.as('eve'))).toMatch(/^1 .*rejected the token: the token is unknown/);
      expect(await failureOf('config set shop/web a=1', stage.as('ci'))).toMatch(
        /^1 .*"ci" needs the role \w+ on namespace "shop"/,
      );
      expect(await failureOf('lock run x -- true', stage.as('guest'))).toMatch(/^125 .*needs the role writer/);
    });
  });
}
