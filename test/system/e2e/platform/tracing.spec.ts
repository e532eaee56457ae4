/** Follows a trace from the caller's request to the member's disk and to its audit log. */
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { AuditEvent } from '@corral/primitives';
import { DEFAULT_PORT_RANGE, returnPorts, takeFreePorts } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly links?: readonly { traceId: string; spanId: string }[];
  readonly attributes: readonly { key: string; value: { stringValue?: string; intValue?: number } }[];
}

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const CALLER = 'b7ad6b7169203331';

const attributesOf = ({ attributes }: Span): Record<string, string | number | undefined> =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, value.stringValue ?? value.intValue]));

describeWith('tracing', [needsCorral], () => {
  const spans: Span[] = [];
  const home = mkdtempSync(join(tmpdir(), 'corral-tracing-'));
  let receiver: Server;
  let ports: number[] = [];
  let server: PlatformProcess;

  beforeAll(async () => {
    receiver = createServer((request, response) => {
      void json(request).then((body) => {
        const { resourceSpans } = body as { resourceSpans: { scopeSpans: { spans: Span[] }[] }[] };
        spans.push(...resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans)));
        response.end('{}');
      });
    }).listen(0, '127.0.0.1');
    await once(receiver, 'listening');
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
    const endpoint = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    const file = join(home, 'corral.yaml');
    writeFileSync(
      file,
      `
data: { directory: ${home}/data }
clients: { port: ${ports[0]} }
admin: { port: ${ports[1]} }
audit: { enabled: true, directory: ${home}/audit }
tracing: { endpoint: '${endpoint}', slowMs: 0 }
platform:
  enabled: true
  tracing: { endpoint: '${endpoint}' }
`,
    );
    server = await PlatformProcess.start({ commandLine: ['serve', file], environment: ANY_PORTS });
    await releaseTwice();
    // Stopping the server makes it send its last spans.
    await server.stop('SIGTERM');
  });

  /** Publishes one release over HTTP, within a trace of the caller, and one over gRPC while a watch is open. */
  async function releaseTwice(): Promise<void> {
    const changes = [{ name: 'main', format: 'yaml', content: 'a: 1' }];
    await fetch(`${server.url}/v1/config/namespaces/shop/applications/till/releases`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', traceparent: `00-${TRACE}-${CALLER}-01` },
      body: JSON.stringify({ changes }),
    });
    const api = new GrpcApi(server.grpcAddress, 'corral/config/v1/config.proto', 'corral.config.v1.Config');
    const target = { namespace: 'shop', application: 'grill' };
    const watch = api.open('Watch', { target });
    await watch.next();
    await api.call('Publish', { ...target, changes });
    await watch.next();
    watch.cancel();
    await watch.failure();
    // The server has heard of the cancellation when it answers a later call on the same connection.
    await api.call('Get', target);
    api.close();
  }

  afterAll(async () => {
    await server?.stop('SIGKILL');
    receiver?.close();
    returnPorts(ports);
    rmSync(home, { recursive: true });
  });

  it('shows the answers of a stream, and what the first one waited for', () => {
    const stream = spans.find(({ name }) => name === 'corral.config.v1.Config/Watch')!;
    expect(attributesOf(stream)).toMatchObject({ 'rpc.system.name': 'grpc', 'rpc.response.status_code': 'CANCELLED' });
    const answers = spans.filter(({ parentSpanId }) => parentSpanId === stream.spanId);
    expect(answers.map((answer) => attributesOf(answer)['rpc.message.id'])).toEqual([1, 2]);
    const asked = spans.filter(({ parentSpanId }) => parentSpanId === answers[0]!.spanId);
    expect(asked.map(({ name }) => name)).toContain('ZooKeeper get');
  });

  it('leads from the caller to the log of the member', () => {
    const [request, ...others] = spans.filter(({ parentSpanId }) => parentSpanId === CALLER);
    expect(others).toEqual([]);
    expect(request).toMatchObject({ traceId: TRACE, name: expect.stringMatching(/^POST .*\/releases$/) });
    expect(attributesOf(request!)).toMatchObject({ 'http.response.status_code': 201 });
    const call = spans.find(({ name }) => name === 'corral.config.v1.Config/Publish')!;

    const events = readdirSync(join(home, 'audit')).flatMap((name) =>
      readFileSync(join(home, 'audit', name), 'utf8')
        .trim()
        .split('\n'),
    );
    const audited = events.map((line) => JSON.parse(line) as AuditEvent);
    for (const parent of [request!, call]) {
      const writes = spans.filter(({ name, parentSpanId }) => parentSpanId === parent.spanId && /multi/.test(name));
      expect(writes.length).toBeGreaterThan(0);
      for (const write of writes) {
        const { 'zookeeper.session_id': session, 'zookeeper.xid': xid, 'zookeeper.zxid': zxid } = attributesOf(write);
        expect(audited).toContainEqual(expect.objectContaining({ session, xid, zxid, result: 'success' }));
        const inMember = spans.find(({ spanId, traceId }) => {
          return write.links?.some((link) => link.spanId === spanId && link.traceId === traceId);
        });
        expect(attributesOf(inMember!)).toMatchObject({ 'zookeeper.xid': xid, 'zookeeper.zxid': zxid });
        const stages = spans.filter(({ parentSpanId }) => parentSpanId === inMember!.spanId).map(({ name }) => name);
        expect(stages).toEqual(['propose', 'wait for log', 'sync log', 'apply']);
      }
    }
  });
});
