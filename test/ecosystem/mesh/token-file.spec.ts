/** Envoy opens each xDS stream with the token that its file has then. */
import { afterEach, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { outputOf } from '../../system/e2e/platform/command-in-process.js';
import { DEFAULT_PORT_RANGE, RunningProgram, takeFreePorts } from '../../harness/index.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Caller } from './caller.js';
import { needsMeshTools, tools } from './tools.js';

const UNAUTHENTICATED = '16';

describeWith('a replaced token file', [needsCorral, needsMeshTools], () => {
  const ends: (() => unknown)[] = [];
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  it.each(['run --mesh', 'mesh bootstrap'])(
    'is followed by the Envoy of corral %s',
    async (command) => {
      const directory = mkdtempSync(join(tmpdir(), 'corral-token-'));
      const file = join(directory, 'a "token" \\ é');
      const seen: unknown[] = [];
      const platform = createServer().on('stream', (stream, headers) => {
        seen.push(headers.authorization);
        const response = { ':status': 200, 'content-type': 'application/grpc', 'grpc-status': UNAUTHENTICATED };
        stream.on('error', () => undefined).respond(response, { endStream: true });
      });
      await once(platform.listen(0, '127.0.0.1'), 'listening');
      ends.push(
        () => rmSync(directory, { recursive: true }),
        () => platform.close(),
      );
      const address = `127.0.0.1:${(platform.address() as AddressInfo).port}`;
      writeFileSync(file, 'old\n');
      if (command === 'run --mesh') {
        const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
        const run = new RunningProgram(
          'apps/cli/bin/corral.js',
          [
            ...['run', '--mesh', '--service', 'shop', '--url', `http://${address}`, '--token-file', file],
            ...[
              '--envoy',
              tools.envoy,
              '--mesh-platform',
              address,
              '--mesh-listen',
              `127.0.0.1:${port}`,
              'sleep',
              '600',
            ],
          ],
          {},
        );
        ends.push(() => run.stop('SIGTERM'));
      } else {
        const bootstrap = await outputOf(
          ['mesh', 'bootstrap', 'shop', '--server', address, '--platform', address, '--token-file', file],
          {},
        );
        const envoy = new Caller(tools.envoy, [
          '--config-yaml',
          bootstrap,
          '--disable-hot-restart',
          '--concurrency',
          '1',
        ]);
        ends.push(() => envoy.stop());
      }
      // The first of two streams may have begun before the change.
      const nextToken = async (): Promise<unknown> => {
        seen.length = 0;
        await until(
          'Envoy opens two streams',
          async () => seen.length,
          (count) => count >= 2,
          30_000,
        );
        return seen.at(-1);
      };
      expect(await nextToken()).toBe('Bearer old');
      writeFileSync(file, 'new\n');
      expect(await nextToken()).toBe('Bearer new');
      rmSync(file);
      expect(await nextToken()).toBe('Bearer new');
    },
    120_000,
  );
});
