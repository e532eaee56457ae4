import { extname } from 'node:path';
import type { AllowList, ElectionNetwork, PeerEndpoint, QuorumNetwork } from '@corral/net';
import { counterOf, describeError, type Logger, type ServerId, type Zxid } from '@corral/primitives';
import { type EnsembleServer, type EnsembleServers, parseEnsemble } from '@corral/model';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { writeDynamicConfig } from '../../configuration/dynamic-config-file.js';
import type { EnsembleConfig } from '../../configuration/ensemble-config.js';
import { OwnPorts } from '../ports/own-ports.js';

export interface MemberChangesPorts {
  readonly config: Pick<CoordinatorConfig, 'clientPort' | 'file' | 'peerAddresses'>;
  /** The members in the configuration file. */
  readonly ensemble: Pick<EnsembleConfig, 'members' | 'self' | 'serverId' | 'version'>;
  readonly allowList: AllowList;
  readonly election: ElectionNetwork;
  readonly quorum: QuorumNetwork;
  /** Serves clients at another port. */
  readonly moveClients: (to: ClientPlace) => Promise<void>;
  readonly logger: Logger;
}

type ClientPlace = NonNullable<EnsembleServer['client']>;

/** Follows a reconfig with the connections between members, and with the configuration file. */
export class MemberChanges {
  readonly #ports: MemberChangesPorts;
  #writtenVersion = 0;
  readonly #ownPorts: OwnPorts;
  #isOpen = false;

  constructor(ports: MemberChangesPorts) {
    this.#ports = ports;
    const { self, version } = ports.ensemble;
    const { electionPort: election, quorumPort: quorum } = self.addresses[0]!;
    const listening = { quorum, election, client: ports.config.clientPort };
    this.#ownPorts = new OwnPorts(listening, version === 0 ? undefined : self);
  }

  /** The data of `/zookeeper/config`, and what it would be after a reconfig that is proposed. */
  configured(committedText: string, proposedText: string | undefined): void {
    const committed = parseEnsemble(committedText);
    const proposed = proposedText === undefined ? undefined : parseEnsemble(proposedText);
    if (committed === undefined) return;
    // Before the first reconfig the members are those of the files, and the leader's can name other addresses than this one's.
    const inFile = counterOf(committed.version as Zxid) === 0 ? this.#ports.ensemble.members : [];
    const all = [...committed.members, ...inFile, ...(proposed?.members ?? [])];
    const members = new Map(all.map((member) => [member.id, member]));
    const endpoints = endpointsOf([...members.values()]);
    if (this.#ports.config.peerAddresses.includes('members'))
      this.#ports.allowList.add(endpoints.flatMap(({ addresses }) => addresses.map(({ host }) => host)));
    this.#ports.quorum.reconfigure(endpoints);
    this.#ports.election.reconfigure(endpoints);
    // Version 0 is that of the member's own file, which can name other ports than the ensemble does.
    const ownIn = (ensemble: EnsembleServers | undefined): EnsembleServer | undefined =>
      ensemble?.version === 0 ? undefined : ensemble?.members.find(({ id }) => id === this.#ports.ensemble.serverId);
    this.#move(ownIn(committed), ownIn(proposed));
    // The members wait for nothing that this file would tell them.
    setImmediate(() => {
      this.#write(committed);
    });
  }

  /** The ports of the configuration file are open. */
  opened(): void {
    this.#isOpen = true;
  }

  /** Opens the ports that a reconfig gives to this member. Those that it leaves are closed when the reconfig is committed. */
  #move(committed: EnsembleServer | undefined, proposed: EnsembleServer | undefined): void {
    const own = [committed, proposed].filter((server) => server !== undefined);
    if (!this.#isOpen) {
      this.#ownPorts.begin(own);
      return;
    }
    const { client, election, quorum } = this.#ownPorts.follow(own, committed);
    if (quorum !== undefined) this.#ports.quorum.listenAt(quorum);
    if (election !== undefined) this.#ports.election.listenAt(election);
    if (client !== undefined) this.#moveClients(client);
  }

  #moveClients(to: ClientPlace): void {
    const { logger, moveClients } = this.#ports;
    moveClients(to).then(
      () => {
        logger('info', 'serving clients at another port', { port: to.port });
      },
      (error: unknown) => {
        const what = 'failed to open port for clients; the old one stays open. Free the port and restart this member';
        logger('error', what, { port: to.port, cause: describeError(error) });
      },
    );
  }

  /** A member that was removed keeps its old file, so that it can start and be added again. */
  #write(ensemble: EnsembleServers): void {
    const { config, ensemble: own, logger } = this.#ports;
    const { file } = config;
    const { serverId } = own;
    const { members, version } = ensemble;
    if (version <= this.#writtenVersion || !members.some(({ id }) => id === serverId)) return;
    this.#writtenVersion = version;
    if (this.#ownPorts.isMapped) {
      const what =
        'the ensemble names other ports for this member than it listens at; correct its configuration unless they are mapped';
      logger('warn', what, { file });
      return;
    }
    if (file === undefined || ['.yaml', '.yml'].includes(extname(file).toLowerCase())) return;
    try {
      logger('info', 'wrote members', { file: writeDynamicConfig(file, ensemble, serverId) });
    } catch (error) {
      // The tree has them too. In a container the file is often read-only on purpose.
      const level = (error as NodeJS.ErrnoException).code === 'EROFS' ? 'info' : 'warn';
      logger(level, 'failed to write members to the configuration file', { file, cause: describeError(error) });
    }
  }
}

/** Where members are reached by each other. */
export function endpointsOf(members: EnsembleServers['members']): PeerEndpoint[] {
  return members.map(({ id, addresses }) => ({ serverId: id as ServerId, addresses }));
}
