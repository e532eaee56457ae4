/** Secrets in files, and the rotation of keys while platforms and subscribers run. */
import { afterEach, describe, expect, it } from '@jest/globals';
import { KeyRing, subscribe } from '@corral/live-config';
import { silentLogger } from '@corral/primitives';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Environment, InterfaceStage } from './interface-stage.js';

const NEW_KEY = `2:${Buffer.alloc(32, 9).toString('base64')}`;

export function encryptionSuite(stage: InterfaceStage): void {
  const oldKey = stage.direct['CORRAL_CONFIG_KEYS']!;
  const rotated = `${NEW_KEY}\n${oldKey}`;
  const setPlatformKeys = (keys: string): void => writeFileSync(join(stage.home, 'keys.txt'), keys);

  it('proposes no application of an import before the secrets of its defaults are released', async () => {
    const [folder, policy] = [join(stage.home, 'proposed-export'), join(stage.home, 'proposed-policy.yaml')];
    mkdirSync(folder);
    writeFileSync(join(folder, 'application.yml'), 'password: "{encrypt}shared"');
    writeFileSync(join(folder, 'web.yml'), 'password: own');
    writeFileSync(policy, 'requireApproval: true');
    await stage.corral(['config', 'policy', 'proposed', policy], stage.as('root'));
    const line = ['config', 'import', 'spring', folder, '--namespace', 'proposed'];
    expect(await stage.corral(line, stage.as('ada'))).toMatchObject({
      stdout: expect.stringMatching(/awaits approval.*\n.*web .*must be encrypted first/),
      code: 1,
    });
    writeFileSync(join(folder, 'application.yml'), 'color: red');
    const { code, stdout } = await stage.corral(line, stage.as('ada'));
    expect([code, stdout.match(/awaits approval|failed/g)]).toEqual([4, ['awaits approval', 'awaits approval']]);
  });

  describe.each(['ensemble', 'platform'])('secrets on the %s', (way) => {
    let keys = oldKey;
    const environment = (): Environment =>
      way === 'ensemble' ? { ...stage.direct, CORRAL_CONFIG_KEYS: keys } : stage.as('ada');
    const config = (line: string) => stage.corral(['config', ...line.split(' ')], environment());
    const served = async (namespace: string, application: string): Promise<unknown> =>
      (
        await stage
          .http(stage.platform.url, 'secret-of-guest')
          .get(`/v1/config/namespaces/${namespace}/applications/${application}/effective`)
      ).body.values;
    afterEach(() => setPlatformKeys((keys = oldKey)));

    it('are encrypted in a file, which can then be published only at its place', async () => {
      const [namespace, file] = [`git-${way}`, join(stage.home, `${way}.yaml`)];
      writeFileSync(file, '# The database\ndb: { user: cart, password: "{encrypt}hunter2" }\n');
      expect(await config(`encrypt ${namespace}/web ${file}`)).toMatchObject({ code: 0 });
      expect(readFileSync(file, 'utf8')).toMatch(
        /^# The database\ndb: \{ user: cart, password: .\{aes-gcm:1\}[\w-]+. \}\n$/,
      );
      expect((await config(`encrypt ${namespace}/web ${file}`)).stdout).toContain('nothing to encrypt');
      expect(await config(`publish ${namespace}/other ${file}`)).toMatchObject({ code: 1 });
      setPlatformKeys((keys = rotated));
      await config(`encrypt ${namespace}/web ${file}`);
      expect(readFileSync(file, 'utf8')).toContain('{aes-gcm:2}');
      await config(`publish ${namespace}/web ${file}`);
      expect(await served(namespace, 'web')).toEqual({ db: { user: 'cart', password: 'hunter2' } });
    });

    it('get a warning if the mark is in the middle of a value', async () => {
      const warning = 'main/url keeps the mark as a part of its text: {encrypt} works only at the start';
      const { stderr } = await config(`set marks-${way}/web url=pg://cart:{encrypt}hunter2@db`);
      expect([stderr, stderr.includes('hunter2')]).toEqual([expect.stringContaining(warning), false]);
      const folder = join(stage.home, `marks-${way}`);
      mkdirSync(join(folder, 'api'), { recursive: true });
      writeFileSync(join(folder, 'api/main.yaml'), 'url: pg://cart:{encrypt}hunter2@db');
      expect((await config(`plan ${folder} --namespace marks-${way}`)).stdout).toContain(warning);
      expect((await config(`set marks-${way}/web url={encrypt}pg://cart:hunter2@db`)).stderr).toBe('');
    });

    it('do not let a rollback report success after a move to a new key', async () => {
      const scope = `masked-${way}/web`;
      await config(`set ${scope} password={encrypt}hunter2 mode=good`);
      await config(`set ${scope} mode=bad`);
      setPlatformKeys((keys = rotated));
      await config(`reencrypt ${scope}`);
      const remedy = `corral config rollback ${scope} 1`;
      expect(await config(`rollback ${scope}`)).toMatchObject({ code: 1, stderr: expect.stringContaining(remedy) });
      await config(`rollback ${scope} 1`);
      expect(await served(`masked-${way}`, 'web')).toEqual({ password: 'hunter2', mode: 'good' });
    });

    it('move to a new key, which a running subscriber gets only afterwards', async () => {
      const [namespace, keyFile] = [`rotated-${way}`, join(stage.home, `${way}.keys`)];
      await config(`set ${namespace} token={encrypt}shared`);
      await config(`set ${namespace}/web password={encrypt}hunter2`);
      await config(`set ${namespace}/plain port=1`);
      writeFileSync(keyFile, oldKey);
      const options = { keys: await KeyRing.fromFile(keyFile), logger: silentLogger };
      await using subscription = await subscribe(stage.client, `${namespace}/web`, options);
      setPlatformKeys((keys = rotated));
      const outcomes = async (): Promise<string[]> =>
        (JSON.parse((await config(`reencrypt ${namespace} -o json`)).stdout) as { outcome: string }[]).map(
          ({ outcome }) => outcome,
        );
      expect(await outcomes()).toEqual(['released', 'unchanged', 'released']);
      expect(await outcomes()).toEqual(['unchanged', 'unchanged', 'unchanged']);
      await stage.sleep(5000);
      expect(subscription.lastFailure).toMatchObject({ release: 2 });
      // In the middle of its replacement.
      writeFileSync(keyFile, '');
      expect(options.keys.primaryId).toBe('1');
      writeFileSync(keyFile, NEW_KEY);
      setPlatformKeys(NEW_KEY);
      await stage.sleep(5000);
      expect([subscription.lastFailure, subscription.current.release]).toEqual([undefined, 2]);
      expect(await served(namespace, 'web')).toEqual({ token: 'shared', password: 'hunter2' });
      expect(await config(`reencrypt ${namespace}-none`)).toMatchObject({ code: 1 });
    });
  });
}
