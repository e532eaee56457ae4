/**
 * The least that the link can cost on Node.js: a server that holds the same polls and renews leases in a map, and clients that send them.
 *
 *   bare-link.js server PORT
 *   bare-link.js clients PORT COUNT
 */
import { randomUUID } from 'node:crypto';
import { Agent, createServer, request } from 'node:http';

const [WAIT_MS, TICK_MS, TTL_MS] = [5000, 200, 15_000];
const HEADERS = { 'content-type': 'application/json' };

interface Message {
  readonly instances: readonly { readonly leaseId: string }[];
}

function serve(port: number): void {
  const leases = new Map<string, number>();
  // The answer of a platform describes the instance in about this many bytes.
  const answer = JSON.stringify({ isCurrent: true, renewed: [{ instance: 'x'.repeat(560) }], events: [] });
  createServer((incoming, response) => {
    let text = '';
    incoming.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    incoming.on('end', () => {
      for (const { leaseId } of (JSON.parse(text) as Message).instances) leases.set(leaseId, Date.now() + TTL_MS);
      text = '';
      setTimeout(() => response.writeHead(200, HEADERS).end(answer), WAIT_MS - (Date.now() % TICK_MS));
    });
  }).listen({ port, host: '127.0.0.1', backlog: 4096 });
}

function runClient(port: number, index: number): void {
  const agent = new Agent({ keepAlive: true });
  const instances = [{ service: 'team-0-service-1', id: `team-0-process-${index}`, leaseId: randomUUID() }];
  const follows = ['1', '2', '3', '4'].map((key) => ({
    key,
    kind: 'service',
    request: { service: `team-0-service-${key}` },
    caller: `name=team-0-process-${index}&host=vm&incarnation=7b04697415e4bdd6&kind=stream&id=${randomUUID()}`,
    revision: '1f00000a3c',
    report: { revision: '1f00000a3c', released: [] },
  }));
  const process = randomUUID();
  let sequence = 0;
  const send = (): void => {
    const body = JSON.stringify({ process, sequence: ++sequence, waitMs: WAIT_MS, instances, follows });
    request({ agent, host: '127.0.0.1', port, method: 'POST', path: '/v1/link', headers: HEADERS }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('end', () => void (JSON.parse(text) && setImmediate(send)));
    }).end(body);
  };
  setTimeout(send, Math.random() * WAIT_MS);
}

const [role, port, count] = process.argv.slice(2);
if (role === 'server') serve(Number(port));
else for (let index = 0; index < Number(count); index += 1) runClient(Number(port), index);
