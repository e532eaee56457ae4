import type { ServerId, SessionId } from '@corral/primitives';
import type { Connection } from '../environment/network.js';
import type { SentRequest } from '../checkers/answers.js';
import type { Request } from './requests.js';
import { type ClientPorts, SimulatedClient } from './simulated-client.js';
import { drawWorkloadMix, Workload } from './workload.js';

export type PopulationPorts = Omit<ClientPorts, 'name' | 'address' | 'timeoutMs' | 'ready' | 'answered'>;

/** The network addresses of clients start here; those of members are smaller. */
const FIRST_ADDRESS = 1000;

interface ActiveClient {
  readonly client: SimulatedClient;
  readonly workload: Workload;
  isThinking: boolean;
  /** It has read the final state. */
  isSettled: boolean;
}

/** The clients of a run. Each sends requests, pauses and continues. Some move to another member, close their session or crash; a new client replaces these. */
export class ClientPopulation {
  readonly #ports: PopulationPorts;
  readonly #members = new Map<ServerId, ActiveClient>();
  readonly #thinkMs: number;
  readonly #moveProbability: number;
  #count = 0;
  #isSettling = false;
  #trustsMembers = false;
  /** Watch events received by clients that were removed. */
  #eventsOfRemovedClients = 0;

  constructor(ports: PopulationPorts, size: number) {
    const { prng } = ports;
    this.#ports = ports;
    this.#thinkMs = prng.between(10, 150);
    this.#moveProbability = ports.losesNoConnection ? 0 : prng.pick([0, 0.02, 0.05, 0.15]);
    for (let count = 0; count < size; count += 1) this.#addClient();
  }

  get events(): number {
    return [...this.#members.values()].reduce(
      (sum, { client }) => sum + client.watches.events,
      this.#eventsOfRemovedClients,
    );
  }

  /** The session that this connection belongs to. */
  sessionOn(connection: Connection<Buffer>): SessionId | undefined {
    const client = this.#members.get(connection.opener)?.client;
    return client?.isAttachedOver(connection) === true ? client.sessionId : undefined;
  }

  /** The sessions of all clients. */
  sessions(): SessionId[] {
    return [...this.#members.values()].map(({ client }) => client.sessionId);
  }

  #addClient(): void {
    const { prng, timeline } = this.#ports;
    this.#count += 1;
    const name = `c${String(this.#count)}`;
    const address = (FIRST_ADDRESS + this.#count) as ServerId;
    const workload = new Workload(name, prng, drawWorkloadMix(prng));
    const client: SimulatedClient = new SimulatedClient({
      ...this.#ports,
      name,
      address,
      timeoutMs: prng.pick([500, 1000, 2000]),
      ready: () => {
        if (client.outstanding === 0) this.#think(inhabitant);
      },
      answered: (asked, answer, isIdle) => {
        workload.noteAnswer(asked, answer);
        this.#settled(inhabitant, asked);
        if (isIdle) this.#think(inhabitant);
      },
    });
    const inhabitant: ActiveClient = { client, workload, isThinking: false, isSettled: false };
    this.#members.set(address, inhabitant);
    if (this.#trustsMembers) client.expectAnswers();
    timeline.after(prng.between(0, 300), () => {
      client.start();
    });
  }

  /** Sends the client's next requests after a pause. */
  #think(inhabitant: ActiveClient): void {
    const { prng, timeline } = this.#ports;
    const { client } = inhabitant;
    if (inhabitant.isThinking) return;
    inhabitant.isThinking = true;
    timeline.after(this.#thinkMs * 2 * prng.next(), () => {
      inhabitant.isThinking = false;
      if (!client.isReady || client.outstanding > 0) return;
      if (this.#isSettling) this.#settle(inhabitant);
      else if (prng.chance(this.#moveProbability)) this.#moveOrLeave(inhabitant);
      else for (const request of inhabitant.workload.burst()) client.send(request);
    });
  }

  #moveOrLeave({ client }: ActiveClient): void {
    const { prng } = this.#ports;
    const draw = prng.next();
    if (draw < 0.6) client.move();
    else if (draw < 0.8) client.send({ kind: 'closeSession' });
    else {
      client.vanish();
      this.#eventsOfRemovedClients += client.watches.events;
      for (const [address, inhabitant] of this.#members) {
        if (inhabitant.client === client) this.#members.delete(address);
      }
      this.#addClient();
    }
  }

  /** One of the clients sends an operator's request. */
  operate(request: Request): void {
    const ready = [...this.#members.values()].filter(({ client }) => client.isReady);
    if (ready.length > 0) this.#ports.prng.pick(ready).client.send(request);
  }

  /* The end of a run. */

  /** The faults are over: from now on an unanswered request is a violation. */
  trustMembers(): void {
    this.#trustsMembers = true;
    for (const { client } of this.#members.values()) client.expectAnswers();
  }

  /** Clients stop writing; each reads the final state once. */
  settle(): void {
    this.#isSettling = true;
    for (const inhabitant of this.#members.values()) this.#think(inhabitant);
  }

  #settle(inhabitant: ActiveClient): void {
    if (!inhabitant.isSettled) inhabitant.client.send({ kind: 'sync', path: '/' });
  }

  #settled(inhabitant: ActiveClient, { request }: SentRequest): void {
    if (this.#isSettling && request.kind === 'sync' && request.path === '/') inhabitant.isSettled = true;
  }

  get isSettled(): boolean {
    return [...this.#members.values()].every(({ isSettled, client }) => isSettled && client.isReady);
  }
}
