/**
 * Today's platform and `corral run` use what a secured platform and `corral run` of a release have stored, after a restart of everything.
 */
import { randomBytes, X509Certificate } from 'node:crypto';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import { type RunningServer, startCorral, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { until } from '../../../harness/until.js';
import type { BuiltRelease } from '../build-release.js';
import { isSince, serverFlagOf } from '../releases.js';
import type { Origin } from './origin.js';

const TODAY = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const POLICY = {
  strategies: { canary: { stages: [{ select: { labels: { track: 'canary' } }, soakMs: 1000, gate: 'applied' }] } },
  requireApproval: true,
};
const TEMPLATE =
  '{{ config.port }}{% for each in services.db %} {{ each.endpoint }} {{ each.tags | join }}{% endfor %}';
/** The program runs until its release is in the local copy, because 0.3.0 saves none if the program ends first. */
const UNTIL_SAVED = 'sleep 1; until ls "$1" | grep -q web; do sleep 0.2; done';
const CLOSED_ADDRESS = '127.0.0.1:28599';
const GRANTS = { ann: '--role admin --namespace * --services *', bob: '--role writer --namespace prod' };

type Caller = keyof typeof GRANTS;

export function platformDataSuite(origin: Origin): void {
  const createToken = isSince(origin.release, '479caee1d') ? 'token create' : 'token';
  describe('with a secured platform', () => {
    let directory: string;
    let server: RunningServer | undefined;
    let platform: PlatformProcess | undefined;
    /** Nothing listens at these addresses before a start. */
    let url = `http://${CLOSED_ADDRESS}`;
    let hosts = CLOSED_ADDRESS;
    let proposal: string;
    let tokens: Partial<Record<Caller, string>> = {};
    const read = (file: string): string => readFileSync(join(directory, file), 'utf8');

    async function corral(mainFile: string, line: string, caller?: Caller, code = 0): Promise<TestProcess> {
      const environment =
        caller === undefined ? { CORRAL_SERVER: hosts } : { CORRAL_URL: url, CORRAL_TOKEN: tokens[caller] };
      const command = new TestProcess(process.execPath, [mainFile, ...line.split(' ')], {
        cwd: directory,
        environment,
      });
      expect({ line, ...(await command.ended()) }).toMatchObject({ line, code });
      return command;
    }

    const send = (caller: Caller, method: string, path: string, body?: object): Promise<Response> =>
      fetch(`${url}/v1/${path}`, {
        method,
        headers: { authorization: `Bearer ${tokens[caller]}`, ...(body && { 'content-type': 'application/json' }) },
        ...(body && { body: JSON.stringify(body) }),
      });
    const get = async (path: string): Promise<unknown> => (await send('ann', 'GET', path)).json();
    const releasePort = (port: number): Promise<Response> =>
      send('ann', 'POST', 'config/namespaces/prod/applications/web/releases', {
        changes: [{ name: 'main', format: 'json', content: JSON.stringify({ port }) }],
      });
    /** Renders the template into `NAME.out`, and keeps a local copy in `NAME`. */
    const runLine = (name: string): string =>
      `run --config prod/web --template template:${name}.out --local-copy ${name} -- sh until-saved.sh ${name}`;

    async function start(mainFile: string): Promise<void> {
      server = await startCorral({ directory, mainFile });
      hosts = `127.0.0.1:${server.clientPort}`;
      const environment = {
        ...ANY_PORTS,
        CORRAL_PLATFORM_AUTH_TOKEN_FILE: 'tokens.yaml',
        CORRAL_PLATFORM_CONFIG_KEY_FILE: 'keys.txt',
        CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
      };
      platform = await PlatformProcess.start({
        mainFile,
        directory,
        commandLine: ['platform', mainFile === TODAY ? '--server' : serverFlagOf(origin.release), hosts],
        environment,
      });
      url = platform.url;
      await until(
        'the CA is loaded',
        () => send('ann', 'GET', 'identity/bundle'),
        ({ ok }) => ok,
      );
    }

    async function stop(signal: NodeJS.Signals): Promise<void> {
      await platform?.stop(signal);
      await server?.stop(signal);
    }

    async function store({ mainFile: old }: BuiltRelease) {
      writeFileSync(join(directory, 'template'), TEMPLATE);
      writeFileSync(join(directory, 'until-saved.sh'), UNTIL_SAVED);
      writeFileSync(join(directory, 'keys.txt'), `key-1:${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
      writeFileSync(join(directory, 'tokens.yaml'), 'tokens:\n', { mode: 0o600 });
      for (const caller of ['ann', 'bob'] as const) {
        const { stderr, stdout } = await corral(old, `${createToken} ${caller} ${GRANTS[caller]}`);
        appendFileSync(join(directory, 'tokens.yaml'), stdout);
        tokens[caller] = /\S{32,}/.exec(stderr)![0];
      }
      await start(old);
      const instance = { address: '127.0.0.1', port: 5432, tags: ['primary'] };
      expect(await send('ann', 'PUT', 'registry/services/db/static-instances/a', instance)).toMatchObject({ ok: true });
      expect((await releasePort(80)).status).toBe(201);
      if (origin.beside !== undefined) {
        // During an upgrade, today's command meets the earlier platform.
        mkdirSync(join(directory, 'folder/cart'), { recursive: true });
        writeFileSync(join(directory, 'folder/cart/main.yaml'), 'port: 1');
        await corral(TODAY, 'config apply folder --namespace prod', 'bob');
        await corral(TODAY, 'config set prod/cart port=2 --wait', 'bob');
      }
      expect((await send('ann', 'PUT', 'config/namespaces/prod/policy', POLICY)).status).toBe(200);
      const { approval } = (await (await releasePort(81)).json()) as { approval: string };
      await Promise.all([
        corral(old, 'mesh certificate shop old-identity', 'ann'),
        corral(old, runLine('direct')),
        corral(old, runLine('through-platform'), 'ann'),
      ]);
      // A graceful stop flushes the tree, so today's server reads the data from that file and not from the log.
      await stop('SIGTERM');
      return { proposal: approval, tokens };
    }

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      ({ proposal, tokens } = await origin.fill('platform', directory, store));
    });

    afterAll(async () => {
      await stop('SIGKILL');
      rmSync(directory, { recursive: true });
    });

    it.each([
      ['direct', undefined],
      ['through-platform', 'ann'],
    ] as const)(
      "leaves a local copy (%s) from which today's corral run starts during an outage",
      async (name, caller) => {
        rmSync(join(directory, `${name}.out`));
        await corral(TODAY, runLine(name), caller);
        expect(read(`${name}.out`)).toBe('80 127.0.0.1:5432 primary');
      },
    );

    describe("and today's server and platform on its files", () => {
      beforeAll(() => start(TODAY));

      it('keeps its tokens and their grants', async () => {
        const statusFor = async (namespace: string): Promise<number> =>
          (await send('bob', 'GET', `config/namespaces/${namespace}/applications`)).status;
        expect([await statusFor('prod'), await statusFor('other')]).toEqual([200, 403]);
      });

      it('keeps its static instance', async () => {
        expect(await get('registry/services/db/instances')).toMatchObject({
          instances: [{ id: 'a', port: 5432, tags: ['primary'], serviceType: 'PERMANENT' }],
        });
      });

      it('enforces its policy', async () => {
        expect(await get('config/namespaces/prod/policy')).toMatchObject(POLICY);
        expect((await releasePort(82)).status).toBe(409);
      });

      it('releases its proposal, but not to the author', async () => {
        const approve = (caller: Caller): Promise<Response> =>
          send(caller, 'POST', `config/namespaces/prod/approvals/${proposal}/approve`, {});
        expect(await (await approve('ann')).text()).toContain('another identity must approve it');
        expect(await approve('bob')).toMatchObject({ ok: true });
        expect(await get('config/namespaces/prod/applications/web/effective')).toMatchObject({ values: { port: 81 } });
      });

      it('signs certificates with its CA', async () => {
        await corral(TODAY, 'mesh certificate shop new-identity', 'ann');
        expect(read('new-identity/ca.pem')).toBe(read('old-identity/ca.pem'));
        const { publicKey } = new X509Certificate(read('old-identity/ca.pem'));
        expect(new X509Certificate(read('new-identity/cert.pem')).verify(publicKey)).toBe(true);
      });
    });
  });
}
