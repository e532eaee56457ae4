import { afterEach, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ExitCode } from '../../command.js';
import { run } from '../../run.js';

const ends: (() => unknown)[] = [];

afterEach(() => {
  jest.restoreAllMocks();
  for (const end of ends.splice(0)) end();
});

/** Answers as a platform of 0.7.0 does, which refuses a field that it does not know. */
async function answerAs070(request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (!(await text(request)).includes('"take":')) {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ documents: [], release: { release: 1 } }));
    return;
  }
  const errors = [{ field: 'take', message: 'does not exist; the fields are author' }];
  response.writeHead(400, { 'content-type': 'application/problem+json', 'x-corral-version': '0.7.0' });
  response.end(
    JSON.stringify({ type: 'urn:corral:problem:invalid-input', title: 'Invalid', status: 400, detail: 'no', errors }),
  );
}

it('refuses to publish a file at a platform that would take it for a new one', async () => {
  const server = createServer((request, response) => void answerAs070(request, response)).listen(0, '127.0.0.1');
  const directory = mkdtempSync(join(tmpdir(), 'corral-cli-'));
  ends.push(
    () => server.close(),
    () => rmSync(directory, { recursive: true }),
  );
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const file = join(directory, 'web.yaml');
  writeFileSync(file, 'workers: 1\n');
  const printed = jest.spyOn(console, 'error').mockImplementation(() => undefined);

  expect(await run(['config', 'publish', 'shop/web', file, '--url', url])).toBe(ExitCode.failure);
  expect(printed.mock.calls.join('\n')).toMatch(
    /runs Corral 0\.7\.0, .* nothing was released; upgrade its hosts first/,
  );
});
