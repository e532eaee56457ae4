import { type EnsembleServer, type EnsembleServers, formatEnsemble, parseEnsemble } from '@corral/model';
import type { AllowList, ElectionNetwork, PeerEndpoint, QuorumNetwork } from '@corral/net';
import { counterOf, decodeText, describeError, type Logger, type ServerId, type Zxid } from '@corral/primitives';
import { replaceFile } from '@corral/storage';
import { copyFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import type { EnsembleConfig } from '../../configuration/ensemble-config.js';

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

/** Where a member listens. */
interface ListeningPorts {
  readonly quorum: number;
  readonly election: number;
  readonly client: number;
}

/** What a reconfig changes; undefined: nothing. */
interface PortMoves {
  /** Listen at these, and nowhere else. */
  readonly quorum?: readonly number[] | undefined;
  readonly election?: readonly number[] | undefined;
  readonly client?: NonNullable<EnsembleServer['client']> | undefined;
}

/**
 * Decides when a member moves to other ports: when a reconfig changes them. Behind mapped ports (Docker, Kubernetes, NAT) a member listens at others than its
 * ensemble names, and stays there.
 */
class OwnPorts {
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

const MEMBER_LINE = /^\s*(?:(?:server|group|weight)\.\d+|dynamicConfigFile)\s*[=:\s]/;
const CLIENT_PORT_LINE = /^\s*clientPort(?:Address)?\s*[=:\s]/;
const CONTINUED = /(?:^|[^\\])(?:\\\\)*\\$/;

/**
 * Writes the members to `zoo.cfg.dynamic.<version>` and names this file in zoo.cfg, in place of the lines about members, as ZooKeeper does after a
 * reconfig. The first zoo.cfg stays as `zoo.cfg.bak`.
 * @returns the path of the new file
 */
export function writeDynamicConfig(zooCfg: string, ensemble: EnsembleServers, serverId: number): string {
  const file = resolve(`${zooCfg}.dynamic.${ensemble.version.toString(16)}`);
  const lines = formatEnsemble(ensemble).split('\n').slice(0, -1);
  const { mode } = statSync(zooCfg);
  replaceFile(file, Buffer.from(`${lines.join('\n')}\n`), mode);
  const before = decodeText(readFileSync(zooCfg), zooCfg);
  const hasClientPort = ensemble.members.find(({ id }) => id === serverId)?.client !== undefined;
  const after = withDynamicFile(before, file, hasClientPort);
  if (!existsSync(`${zooCfg}.bak`)) copyFileSync(zooCfg, `${zooCfg}.bak`);
  replaceFile(zooCfg, Buffer.from(after), mode);
  return file;
}

/** The text of a zoo.cfg that names its members in another file. `hasClientPort`: that file has the port for clients too. */
function withDynamicFile(text: string, dynamicFile: string, hasClientPort: boolean): string {
  const kept: string[] = [];
  let isContinued = false;
  let isDropped = false;
  for (const line of text.replace(/\n$/, '').split('\n')) {
    if (!isContinued) isDropped = MEMBER_LINE.test(line) || (hasClientPort && CLIENT_PORT_LINE.test(line));
    if (!isDropped) kept.push(line);
    isContinued = CONTINUED.test(line) && !/^\s*[#!]/.test(line);
  }
  return [...kept, `dynamicConfigFile=${dynamicFile.replaceAll('\\', '\\\\')}`, ''].join('\n');
}
