/** `--upstream` frames HTTP itself, so nginx judges it: the same seeded exchanges must reach the instance and the program in the same way. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { DEFAULT_PORT_RANGE, RunningProgram, startCorral, takeFreePorts, TestProcess } from '../../../harness/index.js';
import { Prng } from '../../../harness/prng.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';

const NGINX = '/usr/sbin/nginx';
const SEEDS = Number(process.env['CORRAL_UPSTREAM_SEEDS'] ?? 300);
const digest = (text: string) =>
  `${text.length}:${createHash('sha1').update(text, 'latin1').digest('hex').slice(0, 8)}`;

/** The path says how to answer: `/FRAMING/LENGTH`. The answer names what has arrived. */
const instance = createServer((request, response) => {
  let body = '';
  request.setEncoding('latin1').on('error', String);
  request.on('data', (chunk: string) => (body += chunk));
  request.on('end', () => {
    const [, framing, length] = request.url!.split('/');
    const seen = `X-Seen: ${request.method} ${request.url} ${String(request.headers['x-name'])} ${digest(body)}\r\n`;
    const content = 'y'.repeat(Number(length));
    const sent = request.method === 'HEAD' ? '' : content;
    const chunks = `${content === '' ? '' : `${content.length.toString(16)};ext=1\r\n${content}\r\n`}0\r\nX-Sum: 1\r\n\r\n`;
    const answers: Record<string, string> = {
      length: `200 OK\r\n${seen}Content-Length: ${content.length}\r\n\r\n${sent}`,
      chunks: `200 OK\r\n${seen}Transfer-Encoding: chunked\r\n\r\n${request.method === 'HEAD' ? '' : chunks}`,
      close: `200 OK\r\n${seen}\r\n${sent}`,
      empty: `204 No Content\r\n${seen}\r\n`,
      unchanged: `304 Not Modified\r\n${seen}Content-Length: 7\r\n\r\n`,
      cut: `200 OK\r\n${seen}Content-Length: ${content.length + 5}\r\n\r\n${sent}`,
      ambiguous: `200 OK\r\n${seen}Content-Length: 1\r\nContent-Length: 2\r\n\r\nyy`,
    };
    response.socket!.end(`HTTP/1.1 ${answers[framing!]!.replace('\r\n', '\r\nConnection: close\r\n')}`, 'latin1');
  });
});

function requestOf(random: Prng, isLast: boolean) {
  const method = random.pick(['GET', 'HEAD', 'POST', 'PUT', 'DELETE']);
  const isHttp10 = isLast && random.chance(0.3);
  // Pipelined requests after a failure may or may not be served, so only the last one fails.
  const framing = random.pick([
    'length',
    'chunks',
    'close',
    'empty',
    'unchanged',
    ...(isLast ? ['cut', 'ambiguous'] : []),
  ]);
  const body = /^P/.test(method) ? random.bytes(random.pick([0, 1, 700, 70_000])).toString('latin1') : undefined;
  const forms = [`Content-Length: ${body?.length}\r\n\r\n${body}`];
  if (!isHttp10 && body)
    forms.push(`Transfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`);
  const faults = [
    'Content-Length: 1\r\nContent-Length: 2',
    'Content-Length: 5\r\nTransfer-Encoding: chunked',
    'Content-Length: -1',
  ];
  const rest =
    isLast && random.chance(0.15) ? `${random.pick(faults)}\r\n\r\n` : body === undefined ? '\r\n' : random.pick(forms);
  const line = `${method} /${framing}/${random.pick([0, 3, 200_000])} HTTP/1.${isHttp10 ? 0 : 1}`;
  return { method, text: `${line}\r\nHost: tea\r\nX-Name: Zoë\r\n${isLast ? 'Connection: close\r\n' : ''}${rest}` };
}

/** Returns the status, what the instance has seen, and the body of each answer. The texts of errors are each proxy's own. */
function answersIn(text: string, methods: readonly string[]): string[] {
  return methods.map((method) => {
    const [head = ''] = /^.*?\r\n\r\n/s.exec(text) ?? [];
    const status = head.slice(9, 12);
    const field = (name: string) => new RegExp(`\r\n${name}: (.*)\r\n`, 'i').exec(head)?.[1];
    let body = '';
    text = text.slice(head.length);
    if (Number(status) >= 400) return status;
    if (method === 'HEAD' || status !== '200') return `${status} ${field('x-seen')}`;
    const isChunked = field('transfer-encoding') !== undefined;
    for (let length = 1; isChunked && length > 0; text = text.slice(length + 2)) {
      length = parseInt(text, 16);
      text = text.slice(text.indexOf('\r\n') + 2);
      body += text.slice(0, length);
    }
    const length = isChunked ? 0 : Number(field('content-length') ?? text.length);
    if (text.length < length) return 'cut';
    [body, text] = [body + text.slice(0, length), text.slice(length)];
    return `${status} ${field('x-seen')} ${digest(body)}`;
  });
}

async function exchange(port: number, seed: number): Promise<string[]> {
  const random = new Prng(seed);
  const count = random.between(1, 4);
  const requests = Array.from({ length: count }, (_, index) => requestOf(random, index === count - 1));
  const socket = connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1').on('error', String);
  let answers = '';
  socket.on('data', (chunk: string) => (answers += chunk));
  const closed = new Promise((resolve) => socket.once('close', resolve));
  for (let text = requests.map((each) => each.text).join(''); text !== ''; await nextTurn()) {
    // The listener tells HTTP from other protocols by the first packet, which must have the method.
    const length = random.pick([socket.bytesWritten === 0 ? 10 : 1, 30, 5000, 1_000_000]);
    socket.write(text.slice(0, length), 'latin1');
    text = text.slice(length);
  }
  await closed;
  return answersIn(
    answers,
    requests.map(({ method }) => method),
  );
}

describeWith('--upstream', [needsCorral, () => (existsSync(NGINX) ? undefined : 'there is no nginx')], () => {
  const home = mkdtempSync(join(tmpdir(), 'corral-upstream-'));
  const stops: (() => unknown)[] = [() => rmSync(home, { recursive: true })];
  let ports: number[];

  beforeAll(async () => {
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
    const server = await startCorral();
    const address = `127.0.0.1:${server.clientPort}`;
    const client = await Client.connect({ connect: address });
    await once(instance.listen(ports[2], '127.0.0.1'), 'listening');
    await new Registry(client).register({ service: 'tea', address: '127.0.0.1', port: ports[2]! });
    const settings = `daemon off; master_process off; pid pid; error_log stderr crit; events {}
      http { access_log off; client_body_temp_path .; server { listen 127.0.0.1:${ports[1]}; location / {
        proxy_pass http://127.0.0.1:${ports[2]}; proxy_http_version 1.1; proxy_buffering off; } } }`;
    writeFileSync(join(home, 'nginx.conf'), settings);
    const proxies = [
      new RunningProgram('apps/cli/bin/corral.js', ['run', '--server', address, '--upstream', `tea:${ports[0]}`]),
      new TestProcess(NGINX, ['-p', home, '-c', join(home, 'nginx.conf')]),
    ];
    stops.unshift(
      ...proxies.map((each) => () => each.kill()),
      () => client.close(),
      () => server.stop(),
      () => instance.close(),
    );
    for (const port of ports.slice(0, 2))
      await until(
        'the proxy serves',
        () => exchange(port, 0),
        ([first]) => /^\d{3}/.test(first!),
      );
  });

  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  it('passes pipelined, old, cut and ambiguous messages as nginx does', async () => {
    const statuses = new Set<string>();
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const [own, expected] = [await exchange(ports[0]!, seed), await exchange(ports[1]!, seed)];
      // nginx refuses an answer with two lengths only since 1.23.
      const answers = expected.map((each) => (each.includes('/ambiguous/') ? '502' : each));
      expect({ seed, answers: own }).toEqual({ seed, answers });
      for (const each of own) statuses.add(each.slice(0, 3));
    }
    expect([...statuses].sort()).toEqual(['200', '204', '304', '400', '502', 'cut']);
  });
});
