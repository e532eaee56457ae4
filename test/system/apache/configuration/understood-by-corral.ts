/** What Corral understands of a zoo.cfg, in the words in which `ReadZooCfg.java` tells what Apache does. */
import { type CoordinatorConfig, loadConfiguration } from '@corral/coordinator';

/** Names and values; `refused` alone when the file is not taken. */
export type Understood = Readonly<Record<string, string>>;

/** Reads a file as `corral serve` does. */
export async function understoodByCorral(file: string): Promise<Understood> {
  try {
    return describe((await loadConfiguration(file)).config);
  } catch (error) {
    return { refused: (error as Error).message.replaceAll(file, 'zoo.cfg').replaceAll('\n', ' | ') };
  }
}

function describe(config: CoordinatorConfig): Understood {
  return {
    dataDir: config.dataDirectory,
    dataLogDir: config.logDirectory,
    tickTime: String(config.tickMs),
    maxClientCnxns: String(config.connectionsPerAddressMax),
    minSessionTimeout: String(config.sessionTimeoutMsMin),
    maxSessionTimeout: String(config.sessionTimeoutMsMax),
    client: `${config.clientAddress}:${config.clientPort}`,
    admin: config.adminEnabled ? `${config.adminAddress}:${config.adminPort}` : 'off',
    skipACL: config.aclChecksSkipped ? 'yes' : 'no',
    distributed: String(config.ensemble !== undefined),
    ...describeEnsemble(config),
  };
}

function describeEnsemble({ ensemble, ...config }: CoordinatorConfig): Understood {
  if (ensemble === undefined) return {};
  const members = ensemble.members.map(({ id, role, addresses: [address] }) => {
    const place = `${address!.host}:${address!.quorumPort}:${address!.electionPort}`;
    return [`server.${id}`, `${place}:${role}`] as const;
  });
  return {
    initLimit: String(config.initLimitTicks),
    syncLimit: String(config.syncLimitTicks),
    serverId: String(ensemble.serverId),
    listenOnAll: String(config.quorumListensEverywhere),
    ...Object.fromEntries(members),
  };
}
