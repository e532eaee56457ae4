import type { EnsembleServer } from '@corral/model';

/** Where a member listens. */
export interface ListeningPorts {
  readonly quorum: number;
  readonly election: number;
  readonly client: number;
}

/** What a reconfig changes; undefined: nothing. */
export interface PortMoves {
  /** Listen at these, and nowhere else. */
  readonly quorum?: readonly number[] | undefined;
  readonly election?: readonly number[] | undefined;
  readonly client?: NonNullable<EnsembleServer['client']> | undefined;
}

/**
 * Decides when a member moves to other ports: when a reconfig changes them. Behind mapped ports (Docker, Kubernetes, NAT) a member listens at others than its
 * ensemble names, and stays there.
 */
export class OwnPorts {
  #listening: ListeningPorts;
  /** This member in the last committed and proposed configurations that have it; undefined until one does. */
  #named: readonly EnsembleServer[] | undefined;
  #isMapped = false;

  /** `named`: this member in the configuration that its file was written from; undefined if an operator wrote the file. */
  constructor(listening: ListeningPorts, named: EnsembleServer | undefined) {
    this.#listening = listening;
    this.#named = named && [named];
  }

  /** Whether the ensemble names other ports than this member listens at. */
  get isMapped(): boolean {
    return this.#isMapped;
  }

  /** The first configuration that has this member, or one from before its ports were open. Later changes count from here. */
  begin(own: readonly EnsembleServer[]): void {
    if (own.length === 0) return;
    this.#named = own;
    const { client, election, quorum } = this.#listening;
    this.#isMapped = !own.some(
      (server) =>
        server.addresses[0]!.quorumPort === quorum &&
        server.addresses[0]!.electionPort === election &&
        (server.client?.port ?? client) === client,
    );
  }

  /**
   * The configuration has changed. Members can reach this one at the old and the new ports until a reconfig is committed; clients move then.
   * @param own this member in the committed and in the proposed configuration, as far as they have it
   */
  follow(own: readonly EnsembleServer[], committed: EnsembleServer | undefined): PortMoves {
    const before = this.#named;
    // A removed member keeps its ports open. It may be added again with others.
    if (own.length === 0 || this.#isMapped) return {};
    if (before === undefined) {
      this.begin(own);
      return {};
    }
    this.#named = own;
    const changed = (portOf: (server: EnsembleServer) => number): readonly number[] | undefined => {
      const ports = own.map(portOf);
      return before.every((server) => portOf(server) === ports.at(-1)) ? undefined : ports;
    };
    const client = committed?.client?.port === this.#listening.client ? undefined : committed?.client;
    if (client !== undefined) this.#listening = { ...this.#listening, client: client.port };
    return {
      quorum: changed(({ addresses }) => addresses[0]!.quorumPort),
      election: changed(({ addresses }) => addresses[0]!.electionPort),
      client,
    };
  }
}
