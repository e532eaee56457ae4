/** Processes that hold a WebSocket to a bare server. They return each binary frame and parse each release, and do nothing else. */
import { once } from 'node:events';
import { WebSocket } from 'ws';
import type { Application } from '../application.js';
import type { ProcessClients, SubscriberView } from '../clients.js';
import { Network } from '../network.js';
import type { ProcessSystem } from './process-fleet.js';

const REDIAL_MS = 1000;
const FRAME = Buffer.alloc(6);

interface Release {
  readonly application: string;
  readonly release: number;
  readonly values: unknown;
}

type View = { -readonly [Field in keyof SubscriberView]: SubscriberView[Field] };

export class BareClients implements ProcessSystem {
  readonly network = new Network([], Math.random);
  #dialCount = 0;

  constructor(private readonly urls: readonly string[]) {}

  /** A bare server has no registry, so the instances exist only in this program. */
  newProcess(): Promise<ProcessClients> {
    return Promise.resolve({
      network: this.network,
      subscribe: async (application) => {
        const view = { application, release: application.release, isCurrent: false };
        await once(this.#dial(view), 'open');
        return view;
      },
      register: (service, id) => Promise.resolve(void service.live.add(id)),
      watch: (service) => {
        for (const id of service.live) service.listed(id);
        return { isCurrent: true };
      },
    });
  }

  async publish(application: Application, variant: number): Promise<void> {
    const values: unknown = JSON.parse(application.document(variant));
    const release: Release = { application: application.name, release: application.release + 1, values };
    const body = JSON.stringify(release);
    await Promise.all(this.urls.map(async (url) => (await fetch(url, { method: 'PUT', body })).text()));
    application.release = release.release;
  }

  #dial(view: View): WebSocket {
    const socket = new WebSocket(this.urls[this.#dialCount++ % this.urls.length]!);
    socket.on('error', (error) => (this.network.lastRejection = String(error)));
    socket.on('open', () => {
      view.isCurrent = true;
      socket.send(FRAME);
    });
    socket.on('message', (frame: Buffer, isBinary) => {
      if (isBinary) return socket.send(FRAME);
      const { application, release } = JSON.parse(frame.toString()) as Release;
      if (application === view.application.name) view.release = release;
    });
    socket.on('close', () => {
      view.isCurrent = false;
      setTimeout(() => this.#dial(view), REDIAL_MS);
    });
    return socket;
  }
}
