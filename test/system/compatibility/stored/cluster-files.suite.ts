/** Today's host and command use what `corral cluster`, `corral token` and `corral context` of a release have stored. */
import { X509Certificate } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { hasOwnNetwork } from '../../../ecosystem/manual/quick-start/quick-start-script.js';
import { TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { describeWith, type Requirement } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import type { BuiltRelease } from '../build-release.js';
import { isSince } from '../releases.js';
import type { Origin } from './origin.js';

const TODAY = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const HOST = '127.0.0.11';
const HOST_TOKENS = `shop/hosts/${HOST}/tokens.yaml`;
const OPERATOR = '. shop/env;';
const ORDERS = '. shop/clients/orders/env;';
const withToken = (name: string): string =>
  `CORRAL_URL=https://${HOST}:8181 CORRAL_CA_FILE=shop/ca.pem CORRAL_TOKEN_FILE=${name}.token;`;

const needsOwnNetwork: Requirement = () =>
  hasOwnNetwork() ? undefined : 'a private network namespace is unavailable (Linux: unshare, ip)';

export function clusterFilesSuite(origin: Origin): void {
  const rotatesOperatorToken = isSince(origin.release, 'a77f2780');
  const keyType = isSince(origin.release, 'a77f2780') ? 'ec' : 'rsa';
  describeWith("with a cluster, and then today's host and command on its files", [needsOwnNetwork], () => {
    let directory: string;
    /** A host has fixed ports, so everything runs in the network namespace that this process holds. */
    let network: TestProcess | undefined;
    let host: TestProcess | undefined;
    let oldTokens: string;
    let oldContexts: string;
    let oldRecord: unknown;

    /** Starts a command of a build, after a shell statement that sets its variables. */
    function start(mainFile: string, line: string, variables = ''): TestProcess {
      const enter = ['--target', String(network!.pid), '--net', '--user', '--preserve-credentials'];
      const script = `set -a; ${variables} exec "$0" "$1" ${line}`;
      return new TestProcess('nsenter', [...enter, 'sh', '-c', script, process.execPath, mainFile], {
        cwd: directory,
        environment: { XDG_CONFIG_HOME: directory },
      });
    }

    async function corral(mainFile: string, line: string, variables?: string): Promise<string> {
      const command = start(mainFile, line, variables);
      if ((await command.ended()).code !== 0) throw new Error(`corral ${line}: ${command.output}`);
      return command.stdout;
    }

    async function startHost(mainFile: string): Promise<void> {
      host = start(mainFile, `serve shop/hosts/${HOST}`);
      await host.untilOutput(/platform at http/);
      await until('the cluster serves', () => corral(mainFile, 'cluster status shop'), Boolean);
    }

    const readRecord = (): unknown => JSON.parse(readFileSync(join(directory, 'shop/cluster.json'), 'utf8'));

    const copy = (from: string, to: string): void => copyFileSync(join(directory, from), join(directory, to));
    const readCertificate = (file: string): X509Certificate => new X509Certificate(readFileSync(join(directory, file)));

    async function store({ mainFile: old }: BuiltRelease) {
      await corral(old, `cluster init shop --hosts ${HOST}`);
      await startHost(old);
      if (rotatesOperatorToken) {
        copy('shop/operator.token', 'revoked.token');
        copy(HOST_TOKENS, 'tokens-before.yaml');
        await corral(old, 'cluster rotate-token shop');
      }
      const storeToken = async (file: string, line: string): Promise<void> =>
        writeFileSync(join(directory, `${file}.token`), await corral(old, `token ${line}`, OPERATOR), { mode: 0o600 });
      const storeTokens = async (): Promise<void> => {
        await storeToken('replaced', 'issue ann viewer:namespace=shop --expires-in 90d');
        await storeToken('ann', 'rotate ann --grace 1h');
        oldTokens = await corral(old, 'token list --output json', OPERATOR);
      };
      const storeContext = async (): Promise<void> => {
        await corral(old, 'context set prod --from-env', OPERATOR);
        await corral(old, 'context use prod');
        oldContexts = await corral(old, 'context list --output json');
      };
      await Promise.all([
        storeTokens(),
        storeContext(),
        corral(old, 'config set shop/orders currency=EUR', OPERATOR),
        corral(old, 'cluster client shop orders --config shop/orders'),
      ]);
      // The operator's file is a copy of the record in the tree, which this command refreshes.
      await corral(old, 'cluster status shop');
      await host!.stop();
      return { oldContexts, oldRecord: readRecord(), oldTokens };
    }

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      const hold = 'ip link set lo up && echo ready && exec sleep 3600';
      network = new TestProcess('unshare', ['--net', '--map-root-user', 'sh', '-c', hold]);
      await network.untilOutput(/ready/);
      ({ oldContexts, oldRecord, oldTokens } = await origin.fill('cluster', directory, store));
      // With the host's file from before the rotation, only the record in the tree says which token is the operator's.
      if (rotatesOperatorToken) copy('tokens-before.yaml', HOST_TOKENS);
      await startHost(TODAY);
    }, 600_000);

    afterAll(async () => {
      await host?.kill();
      await network?.kill();
      rmSync(directory, { recursive: true });
    });

    it("keeps the cluster's record, and can change it", async () => {
      // `cluster status` has rewritten the operator's file from the record in the tree.
      expect(readRecord()).toEqual(oldRecord);
      await corral(TODAY, 'cluster client shop billing');
      await corral(TODAY, 'cluster status shop');
      expect(readRecord()).toMatchObject({ record: { clients: [{ name: 'orders' }, { name: 'billing' }] } });
    });

    it(`keeps its CA, which issues certificates with ${keyType.toUpperCase()} keys as before`, async () => {
      await corral(TODAY, 'cluster client shop reports --config shop/orders');
      const [ca, issued] = [readCertificate('shop/ca.pem'), readCertificate('shop/clients/reports/tls.pem')];
      expect([ca, issued].map(({ publicKey }) => publicKey.asymmetricKeyType)).toEqual([keyType, keyType]);
      expect(issued.verify(ca.publicKey)).toBe(true);
      expect(await corral(TODAY, 'config get shop/orders', '. shop/clients/reports/env;')).toContain('EUR');
    });

    if (rotatesOperatorToken) {
      it("keeps the operator's rotated token, and refuses the revoked one that an old file still lists", async () => {
        expect(await corral(TODAY, 'config get shop/orders', withToken('shop/operator'))).toContain('EUR');
        await expect(corral(TODAY, 'config get shop/orders', withToken('revoked'))).rejects.toThrow(/token/);
      });
    }

    it('admits its direct client', async () => {
      expect(await corral(TODAY, 'config get shop/orders', ORDERS)).toContain('EUR');
    });

    it('keeps its stored token, with its grant and the secret that a rotation has replaced', async () => {
      expect(oldTokens).toContain('"ann"');
      // The releases stored until when the replaced secret works, but did not list it.
      const expected = (JSON.parse(oldTokens) as { name: string }[]).map((token) =>
        token.name === 'ann' ? { ...token, earlierSecretUntilMs: expect.any(Number) } : token,
      );
      expect(JSON.parse(await corral(TODAY, 'token list --output json', OPERATOR))).toEqual(expected);
      for (const name of ['ann', 'replaced'])
        expect(await corral(TODAY, 'config get shop/orders', withToken(name))).toContain('EUR');
      await expect(corral(TODAY, 'config get other/orders', withToken('ann'))).rejects.toThrow(/ann.*other/);
    });

    it('keeps its context, and connects with it', async () => {
      expect(oldContexts).toContain('"prod"');
      expect(JSON.parse(await corral(TODAY, 'context list --output json'))).toEqual(JSON.parse(oldContexts));
      expect(await corral(TODAY, 'config get shop/orders')).toContain('EUR');
    });
  });
}
