/** Every safeguard of a release against every way of publishing. Secrets have such a table of their own. */
import { ConfigStore, type ConfigSubscription, subscribe } from '@corral/live-config';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Body } from '../support/http-api.js';
import { type InterfaceStage, tokenOf } from './interface-stage.js';

const changesOf = (port: number) => [{ name: 'main', format: 'yaml' as const, content: `server.port: ${port}\n` }];

/** A new namespace for each test, whose application `web` has two replicas on port 1. */
class Scene {
  static #count = 0;
  namespace = '';
  replicas: ConfigSubscription[] = [];

  constructor(readonly stage: InterfaceStage) {
    beforeEach(async () => {
      this.namespace = `guarded-${(Scene.#count += 1)}`;
      await this.publish(1);
      this.replicas = await stage.wait(
        Promise.all(['a', 'b'].map((instanceId) => subscribe(stage.client, this.web, { instanceId }))),
      );
      await this.ports();
    });
    afterEach(async () => {
      await this.send('POST', 'applications/web/rollout/abort', { reason: 'the test is over' });
      await stage.wait(Promise.all(this.replicas.map((each) => each.close())));
    });
  }

  get web(): string {
    return `${this.namespace}/web`;
  }

  async send(method: string, path: string, body?: object, token = 'root'): Promise<Body> {
    return (
      await this.stage
        .http(this.stage.platform.url, tokenOf(token))
        .send(method, `/v1/config/namespaces/${this.namespace}/${path}`, body)
    ).body;
  }

  publish = (port: number) => this.send('POST', 'applications/web/releases', { changes: changesOf(port) }, 'ada');
  config = (line: string) => this.stage.corral(['config', ...line.split(' ')], this.stage.as('ada'));
  apply = (flags = '') =>
    this.config(`apply ${join(this.stage.home, this.namespace)} --namespace ${this.namespace} ${flags}`.trim());
  requireCanary = () => this.send('PUT', 'policy', { requiredStrategy: 'canary', requireApproval: false });

  write(port: number, application = 'web'): string {
    const folder = join(this.stage.home, this.namespace, application);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'main.yaml'), changesOf(port)[0]!.content);
    return join(folder, 'main.yaml');
  }

  async ports(): Promise<unknown[]> {
    await this.stage.sleep(1000);
    return this.replicas.map((each) => each.get('server.port')).sort();
  }
}

const WAYS: Record<string, (scene: Scene, port: number) => Promise<unknown>> = {
  'the library': ({ stage, web }, port) =>
    stage.wait(new ConfigStore(stage.client).publish({ scope: web, changes: changesOf(port) })).catch(String),
  'HTTP, which the console uses': (scene, port) => scene.publish(port),
  gRPC: async ({ namespace, stage }, port): Promise<unknown> => {
    const grpc = stage.grpc(
      stage.platform.grpcAddress,
      'corral/config/v1/config.proto',
      'corral.config.v1.Config',
      tokenOf('ada'),
    );
    return grpc
      .call('Publish', { namespace, application: 'web', changes: changesOf(port) })
      .catch(String)
      .finally(() => grpc.close());
  },
  'config set': (scene, port) => scene.config(`set ${scene.web} server.port=${port}`),
  'config publish': (scene, port) => scene.config(`publish ${scene.web} ${scene.write(port)}`),
  'config apply': (scene, port) => {
    scene.write(port);
    return scene.apply();
  },
  'config copy': async (scene, port) => {
    await scene.config(`publish ${scene.namespace}-source/web ${scene.write(port)}`);
    return scene.config(`copy ${scene.namespace}-source/web ${scene.web} -o json`);
  },
};

export function safeguardsSuite(stage: InterfaceStage): void {
  describe('the safeguards of a release', () => {
    const scene = new Scene(stage);

    it.each(Object.entries(WAYS))('hold for %s: schema, strategy, running rollout and approval', async (_name, way) => {
      const tried = async (port: number) => [JSON.stringify(await way(scene, port)), await scene.ports()];
      await scene.send('PUT', 'applications/web/schemas/main', {
        schema: { properties: { server: { properties: { port: { maximum: 9 } } } } },
      });
      // The command reads at another member, which must have the release of the schema first.
      await stage.sleep(1000);
      expect(await tried(10)).toEqual([expect.stringContaining('must be <= 9'), [1, 1]]);
      await scene.requireCanary();
      expect((await tried(2))[1]).toEqual([1, 2]);
      expect(await tried(3)).toEqual([expect.stringMatching(/rollout|rolled out/), [1, 2]]);
      await scene.config(`rollback ${scene.web}`);
      await scene.send('PUT', 'policy', { requireApproval: true });
      expect(await tried(4)).toEqual([expect.stringContaining('approv'), [1, 1]]);
    });

    it.each([
      ['', [2, 2]],
      [' 2', [2, 2]],
      [' --canary', [2, 3]],
      [' 1', [1, 3]],
      [' --dry-run', [3, 3]],
    ])('let "rollback%s" skip a required strategy only for the previous release', async (words, ports) => {
      for (const port of [2, 3]) await scene.publish(port);
      await scene.requireCanary();
      expect([(await scene.config(`rollback ${scene.web}${words}`)).code, await scene.ports()]).toEqual([0, ports]);
    });

    it('let revert undo the keys of one release, under the required strategy', async () => {
      for (const words of ['server.port=2', 'title=later']) await scene.config(`set ${scene.web} ${words}`);
      await scene.requireCanary();
      expect((await scene.config(`revert ${scene.web} 2 --dry-run`)).stdout).toMatch(/server.port: 2 -> 1\n +affects/u);
      expect([(await scene.config(`revert ${scene.web} 2`)).code, await scene.ports()]).toEqual([0, [1, 2]]);
    });

    it('let publish resolve a conflict, follow a rename, and repeat itself without a release', async () => {
      const file = scene.write(1);
      const publish = (hosts: string, flags = '') => {
        writeFileSync(file, `server: { port: 1 }\nhosts: [${hosts}]`);
        return scene.config(`publish ${scene.web} ${file} ${flags}`.trim());
      };
      await publish('a, b');
      await scene.config(`set ${scene.web} hosts=["b"]`);
      expect(await publish('a, b, c')).toMatchObject({ code: 1, stderr: expect.stringContaining('--keep hosts') });
      expect((await publish('a, b, c', '--take hosts')).stdout).toContain(`released ${scene.web} 4`);
      expect((await publish('c', '--source web')).stderr).toContain('--renamed-from main.yaml');
      expect((await publish('c', '--source web --renamed-from main.yaml')).code).toBe(0);
      expect(await publish('c', '--source web --wait')).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/^nothing to release: \S+ stays at release 5\n.* applied by 2 of 2/u),
      });
    });

    it.each(['--wait', '--canary'])('go back only once if two people roll back a release with %s', async (flag) => {
      for (const words of ['2', `3 ${flag}`]) await scene.config(`set ${scene.web} server.port=${words}`);
      for (let i = 0; i < 2; i += 1) await scene.config(`rollback ${scene.web}`);
      expect(await scene.ports()).toEqual([2, 2]);
    });

    it.each([
      ['the file changes', 3, ''],
      ['the writer insists', 2, '--reapply'],
    ])('keep apply from undoing a rollback until %s', async (_what, port, flags) => {
      const texts = scene.write(2).replace('main.yaml', 'texts.yaml');
      writeFileSync(texts, 'title: first');
      await scene.apply();
      writeFileSync(texts, 'title: first\nfooter: new');
      await scene.config(`rollback ${scene.web}`);
      scene.write(7, 'worker');
      expect([await scene.apply(), await scene.ports()]).toMatchObject([
        { code: 0, stdout: expect.stringMatching(/kept.*server.port in main[^]*released \S+worker 1/) },
        [1, 1],
      ]);
      scene.write(port);
      expect([(await scene.apply(flags)).code, await scene.ports()]).toEqual([0, [port, port]]);
    });

    it('let the rollback of an application point to defaults that are newer', async () => {
      const hint = async () => {
        await stage.sleep(1000);
        return (await scene.config(`rollback ${scene.web} --dry-run`)).stdout.includes(
          `of ${scene.namespace} came with`,
        );
      };
      await scene.config(`set ${scene.namespace} a=1`);
      await stage.sleep(1000);
      await scene.publish(2);
      expect(await hint()).toBe(false);
      await scene.config(`set ${scene.namespace} a=2`);
      expect(await hint()).toBe(true);
    });

    it('let the rollback of an application point to the defaults of the same folder', async () => {
      const hint = async () =>
        (await scene.config(`rollback ${scene.web} --dry-run`)).stdout.includes(`of ${scene.namespace} came with`);
      writeFileSync(scene.write(1, '_defaults'), 'host: new');
      scene.write(2);
      await scene.apply();
      expect(await hint()).toBe(true);
      await stage.sleep(1000);
      scene.write(3);
      await scene.apply();
      expect(await hint()).toBe(false);
    });

    it('let apply outdate the proposals that its folder no longer asks for', async () => {
      await scene.send('PUT', 'policy', { requireApproval: true });
      await stage.sleep(1000);
      const statusesAfter = async (port: number): Promise<unknown[]> => {
        scene.write(port);
        await scene.apply();
        await stage.sleep(1000);
        return ((await scene.send('GET', 'approvals')).approvals as Body[]).map(({ status }) => status as unknown);
      };
      expect([await statusesAfter(2), await statusesAfter(2)]).toEqual([['pending'], ['pending']]);
      expect(await statusesAfter(3)).toEqual(['pending', 'outdated']);
      expect(await statusesAfter(1)).toEqual(['outdated', 'outdated']);
    });

    it('release no defaults under an application that is held back', async () => {
      const [defaults, web] = [scene.write(1, '_defaults'), scene.write(1)];
      writeFileSync(defaults, 'host: old');
      writeFileSync(web, 'mode: old');
      await scene.apply();
      await scene.config(`set ${scene.web} other=1 --canary`);
      writeFileSync(web, 'mode: right');
      writeFileSync(defaults, 'host: new');
      const apply = async () => {
        const { code } = await scene.apply();
        await stage.sleep(1000);
        return [code, (await scene.send('GET', 'applications/web/effective')).values as unknown];
      };
      expect(await apply()).toMatchObject([1, { host: 'old', mode: 'old' }]);
      await scene.config(`rollback ${scene.web}`);
      expect(await apply()).toMatchObject([0, { host: 'new', mode: 'right' }]);
    });

    it('keep an emergency through runs that change other keys, until the folder has taken it over', async () => {
      const apply = async (port: number, title: string): Promise<unknown[]> => {
        writeFileSync(scene.write(port), `server: { port: ${port} }\ntitle: ${title}`);
        return [
          (await scene.apply()).code,
          await scene.ports(),
          (await scene.send('GET', 'applications/web/effective')).values.title as unknown,
        ];
      };
      await apply(2, 'first');
      await scene.config(`set ${scene.web} server.port=5 --emergency overload`);
      for (const title of ['second', 'third']) expect(await apply(2, title)).toEqual([0, [5, 5], title]);
      expect(await apply(5, 'third')).toEqual([0, [5, 5], 'third']);
      expect(await apply(2, 'third')).toEqual([0, [2, 2], 'third']);
    });

    it('keep an emergency through the emergency of another application', async () => {
      scene.write(2);
      await scene.apply();
      await scene.config(`set ${scene.web} server.port=5 --emergency overload`);
      scene.write(7, 'worker');
      expect([await scene.apply('--emergency down'), await scene.ports()]).toMatchObject([
        { code: 0, stdout: expect.stringMatching(/released \S+worker 1/) },
        [5, 5],
      ]);
    });

    it('let set put a new key into main, where the next apply leaves it', async () => {
      const file = scene.write(2, 'worker');
      renameSync(file, file.replace('main.yaml', 'server.yaml'));
      await scene.apply();
      await scene.config(`set ${scene.namespace}/worker server.password=s`);
      await scene.config(`set ${scene.namespace}/worker server.port=3`);
      await scene.apply();
      const { values } = await scene.send('GET', 'applications/worker/effective');
      expect(values).toEqual({ 'server.port': 3, server: { password: 's' } });
    });

    it('let set store an array as a string in a new key of properties, and replace a list', async () => {
      const changes = [{ name: 'main', format: 'properties', content: 'old[0]=a' }];
      await scene.send('POST', 'applications/worker/releases', { changes });
      await scene.config(`set ${scene.namespace} shared=["a"]`);
      await stage.sleep(1000);
      await scene.config(`set ${scene.namespace}/worker old=["b"] new=["c"] shared=["d"]`);
      await stage.sleep(1000);
      expect((await scene.send('GET', 'applications/worker/effective')).values).toEqual({
        old: ['b'],
        new: '["c"]',
        shared: ['d'],
      });
    });

    it('change only the named part of an inherited list, and warn when a whole item begins a new one', async () => {
      await scene.config(`set ${scene.namespace} routes=[{"id":"a","uri":"x"},{"id":"b","uri":"y"}]`);
      const part = await scene.config(`set ${scene.namespace}/worker routes[0].uri=z`);
      expect(part).toMatchObject({ code: 0, stderr: expect.stringContaining('copy of the inherited list') });
      await stage.sleep(1000);
      expect((await scene.send('GET', 'applications/worker/effective')).values).toMatchObject({
        routes: [
          { id: 'a', uri: 'z' },
          { id: 'b', uri: 'y' },
        ],
      });
      const whole = await scene.config(`set ${scene.web} routes[0].id=c routes[0].uri=z`);
      expect(whole).toMatchObject({ code: 0, stderr: expect.stringContaining('hides the inherited list') });
    });

    it('let a writer without keys edit beside a secret document', async () => {
      const changes = [{ name: 'secrets', format: 'yaml', content: 'pw: s', encrypted: true }];
      await scene.send('POST', 'applications/web/releases', { changes, force: true });
      await stage.sleep(1000);
      const edits = [{ name: 'ORIGINS', text: '["a"]', document: 'main' }];
      const { release } = await stage.wait(
        new ConfigStore(stage.client).publish({ scope: scene.web, changes: [], edits, force: true }),
      );
      expect(release.changes).toEqual([{ name: 'main', kind: 'changed' }]);
    });

    it('say after each rollback what is in force, and how to go further', async () => {
      for (const words of ['2', '3 --canary']) await scene.config(`set ${scene.web} server.port=${words}`);
      const hint = `release 2 of ${scene.web} is in force; to go one step further back, run: corral config rollback ${scene.web} 1`;
      for (let i = 0; i < 2; i += 1)
        expect((await scene.config(`rollback ${scene.web} --emergency down`)).stderr).toContain(hint);
    });

    it('let a file change only the rules of the policy that it names', async () => {
      await scene.send('PUT', 'policy', { requireApproval: true });
      await stage.sleep(1000);
      const file = join(stage.home, 'policy.yaml');
      writeFileSync(file, 'environmentKeys: ["d\\u202Eb"]');
      const setPolicy = () => stage.corral(['config', 'policy', scene.namespace, file], stage.as('root'));
      expect(await setPolicy()).toMatchObject({
        stdout: expect.stringContaining('requireApproval: true'),
        stderr: '+ environmentKeys: ["d?b"]\n',
      });
      expect((await setPolicy()).stderr).toBe('');
    });

    it('let apply add an application that does not run yet, while another has a rollout', async () => {
      await scene.config(`set ${scene.web} server.port=2 --canary`);
      scene.write(3);
      scene.write(7, 'worker');
      writeFileSync(join(stage.home, 'half.yaml'), 'stages: [{ select: { percent: 50 }, soakMs: 1m }]');
      await scene.apply(`--rollout ${join(stage.home, 'half.yaml')}`);
      expect([(await scene.send('GET', 'applications/worker/status')).release, await scene.ports()]).toEqual([
        1,
        [1, 2],
      ]);
    });

    it('refuse a null over an inherited section, which the mark removes', async () => {
      await scene.config(`set ${scene.namespace} proxy.host=old proxy.password={encrypt}s3cret --force`);
      expect((await scene.config(`set ${scene.web} proxy=null --dry-run`)).stderr).toContain(
        'keep the inherited values',
      );
      for (const [key, expected] of [
        ['proxy.password', { host: 'old' }],
        ['proxy', undefined],
      ] as const) {
        await scene.send('POST', 'applications/web/releases', {
          changes: [{ name: 'main', format: 'yaml', content: `${key}: '{corral:remove}'` }],
          force: true,
        });
        await scene.ports();
        expect((await scene.send('GET', 'applications/web/effective?secrets=masked')).values.proxy).toEqual(expected);
      }
    });
  });
}

export function incidentsSuite(stage: InterfaceStage): void {
  describe('the rules for incidents', () => {
    const scene = new Scene(stage);
    const applyAsAdmin = (...flags: string[]) =>
      stage.corral(
        ['config', 'apply', join(stage.home, scene.namespace), '--namespace', scene.namespace, ...flags],
        stage.as('root'),
      );
    const commit = (content: string, schema: object): void => {
      const file = scene.write(1);
      writeFileSync(file, content);
      mkdirSync(file.replace('main.yaml', '_schemas'), { recursive: true });
      writeFileSync(file.replace('main.yaml', '_schemas/main.json'), JSON.stringify(schema));
    };

    it.each(['a rollback', 'an abort', 'an emergency'])(
      'release the other applications if the schema of the folder rejects what %s has left',
      async (how) => {
        commit('server.port: 1', {});
        await applyAsAdmin();
        if (how === 'an emergency') await scene.config(`set ${scene.web} server.port=9 --emergency down`);
        commit(`server.port: ${how === 'an emergency' ? 1 : 2}\nttl: 0`, {
          required: ['ttl'],
          properties: { 'server.port': { maximum: 5 } },
        });
        await applyAsAdmin(...(how === 'an abort' ? ['--canary'] : []));
        if (how !== 'an emergency') expect((await scene.config(`rollback ${scene.web}`)).code).toBe(0);
        scene.write(7, 'worker');
        expect([await applyAsAdmin(), await scene.ports()]).toMatchObject([
          { code: how === 'an emergency' ? 1 : 0, stdout: expect.stringMatching(/kept[^]*released \S+worker 1/) },
          how === 'an emergency' ? [9, 9] : [1, 1],
        ]);
      },
    );

    it.each(['', ' 2', ' --emergency too'])(
      'let "rollback%s" show its values, and undo the emergency of a colleague only with --force',
      async (words) => {
        await scene.publish(500);
        await scene.send('POST', 'applications/web/releases', { changes: changesOf(1), emergency: 'overload' }, 'bob');
        await stage.sleep(1000);
        expect(await scene.config(`rollback ${scene.web}${words}`)).toMatchObject({ code: 1, stdout: '' });
        expect(await scene.config(`rollback ${scene.web}${words} --force`)).toEqual({
          code: 0,
          stdout: `released ${scene.web} 4\n`,
          stderr: expect.stringMatching(
            /~ server.port: 1 -> 500\n.*warning: this undoes the emergency in release 3 by bob \(overload\), which has set server.port\n(?!.*warning)/,
          ),
        });
      },
    );

    it("tell one's own emergency from that of another token on the same login", async () => {
      await scene.config(`set ${scene.web} server.port=2 --emergency down`);
      await stage.sleep(1000);
      const rollBackAs = async (token: string) =>
        (await stage.corral(['config', 'rollback', scene.web], stage.as(token))).code;
      expect([await rollBackAs('bob'), await rollBackAs('ada')]).toEqual([1, 0]);
    });

    it('release a value that was rolled back once the folder changes to it', async () => {
      scene.write(1);
      await scene.publish(2);
      await stage.sleep(1000);
      await scene.config(`rollback ${scene.web}`);
      await scene.apply();
      await scene.publish(3);
      await stage.sleep(1000);
      await scene.config(`rollback ${scene.web}`);
      await scene.apply();
      scene.write(3);
      expect([(await scene.apply()).code, await scene.ports()]).toEqual([0, [3, 3]]);
    });
  });
}
