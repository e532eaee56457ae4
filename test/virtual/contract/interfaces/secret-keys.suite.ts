/** A secret key stays secret through every way of publishing. The store's own spec has the formats, the layers and the rollbacks. */
import { describe, expect, it } from '@jest/globals';
import { ConfigStore, KeyRing } from '@corral/live-config';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Body } from '../support/http-api.js';
import { type InterfaceStage, tokenOf } from './interface-stage.js';

/** Writes `db.password` into the document `main` of the application `web`. */
type Way = (namespace: string, value: string) => Promise<unknown>;

const contentOf = (value: string): string => `db:\n  password: "${value}"\n`;
const changesOf = (value: string) => [{ name: 'main', format: 'yaml' as const, content: contentOf(value) }];

export function secretKeysSuite(stage: InterfaceStage): void {
  const send = async (token: string, method: string, path: string, body?: object): Promise<Body> =>
    (await stage.http(stage.platform.url, tokenOf(token)).send(method, `/v1/config/namespaces/${path}`, body)).body;
  const publish = (namespace: string, application: string, value: string): Promise<Body> =>
    send('ada', 'POST', `${namespace}/applications/${application}/releases`, { changes: changesOf(value) });
  /** Writes a folder with the document, and returns the paths of the folder and the file. */
  const folderOf = (namespace: string, value: string): [folder: string, file: string] => {
    const folder = join(stage.home, namespace);
    mkdirSync(join(folder, 'web'), { recursive: true });
    writeFileSync(join(folder, 'web/main.yaml'), contentOf(value));
    return [folder, join(folder, 'web/main.yaml')];
  };
  const config = (line: string, more = {}): Promise<string> =>
    stage.outputOf(['config', ...line.split(' ')], { ...stage.as('ada'), ...more });

  const ways: Record<string, Way> = {
    'the library': async (namespace, value) => {
      const store = new ConfigStore(stage.client, { keys: await KeyRing.fromFile(join(stage.home, 'keys.txt')) });
      return stage.wait(store.publish({ scope: `${namespace}/web`, changes: changesOf(value) }));
    },
    'HTTP, which the console uses': (namespace, value) => publish(namespace, 'web', value),
    gRPC: async (namespace, value) => {
      const proto = ['corral/config/v1/config.proto', 'corral.config.v1.Config'] as const;
      const grpc = stage.grpc(stage.platform.grpcAddress, ...proto, tokenOf('ada'));
      await grpc.call('Publish', { namespace, application: 'web', changes: changesOf(value) });
      grpc.close();
    },
    'config set': (namespace, value) => config(`set ${namespace}/web db.password=${value}`),
    'config set on the ensemble': (namespace, value) =>
      stage.outputOf(['config', 'set', `${namespace}/web`, `db.password=${value}`], stage.direct),
    'config publish': (namespace, value) => config(`publish ${namespace}/web ${folderOf(namespace, value)[1]}`),
    'config apply': (namespace, value) => config(`apply ${folderOf(namespace, value)[0]} --namespace ${namespace}`),
    'config import': (namespace, value) => {
      const [folder] = folderOf(namespace, value);
      mkdirSync(join(folder, 'spring'));
      writeFileSync(join(folder, 'spring/web.yml'), contentOf(value));
      return config(`import spring ${join(folder, 'spring')} --namespace ${namespace}`);
    },
    'config copy': async (namespace, value) => {
      // The source has no secret, so only the text that it stores can reach the target.
      await publish(`${namespace}-source`, 'web', `{unencrypted}${value}`);
      return config(`copy ${namespace}-source/web ${namespace}/web -o json`);
    },
    'a proposal': async (namespace, value) => {
      await send('root', 'PUT', `${namespace}/policy`, { requireApproval: true });
      // The mask changes nothing, so there is nothing to approve.
      if ((await publish(namespace, 'web', value)).isUnchanged === true) return;
      const [{ id }] = (await send('bob', 'GET', `${namespace}/approvals`)).approvals;
      expect(JSON.stringify(await send('bob', 'GET', `${namespace}/approvals/${id}`))).not.toContain(': second');
      await send('bob', 'POST', `${namespace}/approvals/${id}/approve`, {});
    },
  };

  let count = 0;
  describe.each(Object.entries(ways))('a secret key that is written with %s', (_name, write) => {
    it.each([
      ['encrypts a new value', 'web', 'second', ['{encrypted}', 'second']],
      ['encrypts a value that overrides the defaults', '_defaults', 'second', ['{encrypted}', 'second']],
      ['keeps its secret if the mask is written back', 'web', '{encrypted}', ['{encrypted}', 'first']],
      ['becomes plain text if the writer says so', 'web', '{unencrypted}second', ['second', 'second']],
    ])('%s', async (_what, holder, value, expected) => {
      const namespace = `secret-${(count += 1)}`;
      await publish(namespace, holder, '{encrypt}first');
      await stage.sleep(100);
      await write(namespace, value);
      await stage.sleep(100);
      const read = async (query: string): Promise<unknown> =>
        (await send('guest', 'GET', `${namespace}/applications/web/effective${query}`)).values.db.password;
      expect([await read('?secrets=masked'), await read('')]).toEqual(expected);
    });
  });
}
