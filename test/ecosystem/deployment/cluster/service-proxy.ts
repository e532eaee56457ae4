/** Stands in for kube-proxy: it sends each connection to a Service's address to one of the Service's ready pods. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { portOf, type ServiceObject } from './objects.js';
import type { Pod } from './pod.js';

/** A real proxy learns of a change only after the endpoints were updated, so a pod that stops still gets connections for a while. */
const LAG_MS = 1000;
const LOOK_MS = 200;

export class ServiceProxy {
  readonly #servers: Server[];
  readonly #sockets = new Set<Socket>();
  readonly #looking: NodeJS.Timeout;
  #endpoints: readonly Pod[] = [];
  #connectionCount = 0;

  constructor({ metadata, spec }: ServiceObject, pods: () => readonly Pod[]) {
    const isEndpoint = ({ isReady, isTerminating, object }: Pod): boolean =>
      isReady &&
      !isTerminating &&
      object.metadata.namespace === metadata.namespace &&
      Object.entries(spec.selector ?? {}).every(([name, value]) => object.metadata.labels?.[name] === value);
    this.#looking = setInterval(() => {
      const endpoints = pods().filter(isEndpoint);
      setTimeout(() => (this.#endpoints = endpoints), LAG_MS).unref();
    }, LOOK_MS);
    this.#servers = spec.ports.map(({ port, targetPort }) =>
      createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client, targetPort)).listen(
        port,
        spec.clusterIP,
      ),
    );
  }

  close(): void {
    clearInterval(this.#looking);
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(client: Socket, targetPort: number | string): void {
    const pod = this.#endpoints[(this.#connectionCount += 1) % this.#endpoints.length];
    if (pod === undefined) return void client.resetAndDestroy();
    const port = portOf(pod.object.spec.containers[0], targetPort);
    // The pod sees the address of the client, as it does inside a cluster.
    const from = { localAddress: client.remoteAddress ?? '127.0.0.1', allowHalfOpen: true, noDelay: true };
    const server = connect({ host: pod.address, port, ...from });
    for (const [one, other] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(one);
      one.pipe(other);
      one.on('error', () => other.destroy()).on('close', () => this.#sockets.delete(one));
    }
  }
}
