/** A port that is open to the network needs authentication, unless the operator has said `insecure`. The rule is the same for both kinds of file. */
import { ConfigurationError, isLoopback } from '@corral/primitives';
import type { CoordinatorConfig } from './coordinator-config.js';
import { isYaml } from './load-configuration.js';

/** A port that the rule forbids, with the settings that close it in a zoo.cfg and in a corral.yaml. */
interface OpenPort {
  readonly isOpen: boolean;
  readonly fault: string;
  readonly zooCfg: string;
  readonly yaml: string;
}

const WITHOUT_AUTHENTICATION = 'open to the network without authentication';

/** Only a start applies the rule, so that `corral doctor` and `corral health` can still read such a file. @throws ConfigurationError */
export function refuseOpenPorts(config: CoordinatorConfig, environment: NodeJS.ProcessEnv): void {
  const { file, isInsecure } = config;
  if (file === undefined || isInsecure || environment['CORRAL_INSECURE'] === 'true') return;
  const faults = portsOf(config)
    .filter(({ isOpen }) => isOpen)
    .map(({ fault, yaml, zooCfg }) => `${fault}; set ${isYaml(file) ? yaml : zooCfg}`);
  if (faults.length === 0) return;
  const override = 'if you trust every machine that can reach this one, pass --insecure or set CORRAL_INSECURE=true';
  throw new ConfigurationError(
    file,
    [...faults, override].map((sentence) => ({ key: '', line: undefined, sentence })),
  );
}

function portsOf(config: CoordinatorConfig): OpenPort[] {
  const { clientAddress, clientTlsAddress = clientAddress, clientTlsPort, tls } = config;
  const isAuthenticated = knowsItsClients(config);
  const isPlainExposed = config.plainClientsEnabled && !isLoopback(clientAddress);
  return [
    {
      isOpen: isPlainExposed && !isAuthenticated,
      fault: `the client port is ${WITHOUT_AUTHENTICATION}`,
      zooCfg: 'clientPortAddress=127.0.0.1, or secureClientPort instead of clientPort',
      yaml: 'clients.address: 127.0.0.1, or security.authenticationRequired',
    },
    {
      isOpen: isPlainExposed && config.coreTokenFile !== undefined,
      fault: 'the client port accepts tokens from the network without TLS',
      zooCfg: 'secureClientPort instead of clientPort',
      yaml: 'clients.tlsPort and clients.plainEnabled: false',
    },
    {
      isOpen:
        clientTlsPort !== undefined && !isLoopback(clientTlsAddress) && tls.clientAuth !== 'need' && !isAuthenticated,
      fault: `the client port for TLS is ${WITHOUT_AUTHENTICATION}`,
      zooCfg: 'ssl.clientAuth=need',
      yaml: 'tls.clientAuth: need',
    },
    {
      isOpen: config.adminEnabled && !isLoopback(config.adminAddress) && !config.adminClientAuthRequired,
      fault: `the admin pages are ${WITHOUT_AUTHENTICATION}`,
      zooCfg: 'admin.serverAddress=127.0.0.1',
      yaml: 'admin.address: 127.0.0.1',
    },
    {
      isOpen: hasExposedMembers(config) && !knowsItsMembers(config),
      fault: `the ports for members are ${WITHOUT_AUTHENTICATION}`,
      zooCfg: 'sslQuorum=true without portUnification, or a required corral.ensembleSecretFile',
      yaml: 'ensemble.tlsEnabled without ensemble.portUnification, or a required ensemble.secretFile',
    },
  ];
}

/** Whether every client has to prove who it is. For the scheme `digest` any user and password will do. */
function knowsItsClients({ authenticationRequired, authenticationSchemes, saslRequired }: CoordinatorConfig): boolean {
  const isProof = (scheme: string): boolean => scheme !== 'digest' && scheme !== 'ip';
  return saslRequired || (authenticationRequired && authenticationSchemes.every(isProof));
}

function hasExposedMembers({ ensemble, quorumListensEverywhere }: CoordinatorConfig): boolean {
  const hosts = ensemble?.members.flatMap(({ addresses }) => addresses.map(({ host }) => host)) ?? [];
  return hosts.some((host) => quorumListensEverywhere || !isLoopback(host));
}

/** While TLS or the secret is being introduced, a member without it is still accepted, and so is a stranger. */
function knowsItsMembers(config: CoordinatorConfig): boolean {
  const hasTls = config.quorumTlsEnabled && !config.quorumPortUnification && config.quorumTls.clientAuth === 'need';
  return hasTls || (config.ensembleSecretFile !== undefined && config.ensembleSecretRequired);
}
