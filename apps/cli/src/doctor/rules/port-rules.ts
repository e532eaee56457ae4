import type { Facts, PortFacts } from '../facts.js';
import type { Finding } from '../finding.js';
import { settingName } from './setting-name.js';

const NAMES: Readonly<Record<PortFacts['kind'], string>> = {
  client: 'clients',
  admin: 'admin pages',
  http: 'platform, HTTP',
  grpc: 'platform, gRPC',
};

/** The ports for clients, operators and callers of the platform. */
export function judgePorts({ ports, settingsFile: file }: Facts): Finding[] {
  const hasTlsForClients = ports.some(({ kind, tls }) => kind === 'client' && tls !== undefined);
  return ports.flatMap((port) => {
    const where = `${port.place} (${NAMES[port.kind]})`;
    const isOpen = port.plain === 'served' || port.tls === 'served';
    const findings: Finding[] = [];
    const add = (severity: Finding['severity'], why: string, fix: string): void =>
      void findings.push({ severity, where, why, fix });
    if (!port.isAnswering) {
      // Without a file, nothing is known about a server that does not answer.
      const severity = file === undefined ? 'problem' : 'warning';
      add(severity, 'Nothing answers, so what strangers can do there is not known.', 'start it, then run this again');
      if (file === undefined) return findings;
    }
    if (port.kind === 'admin') {
      if (port.isExposed && isOpen) {
        const why = 'Other machines can read settings, clients and sessions, without authentication.';
        add('problem', why, settingName(file, 'admin.serverAddress=127.0.0.1', 'admin.address: 127.0.0.1'));
      }
      return findings;
    }
    const isClientPort = port.kind === 'client';
    if (port.isExposed && port.plain !== undefined) {
      if (isClientPort) add('problem', whyPlain(hasTlsForClients), noPlainPort(file, hasTlsForClients));
      else add('problem', 'Tokens and configuration cross the network unencrypted.', 'platform.tls.certFile');
    }
    if (isOpen && isClientPort && port.isExposed) {
      const why = 'Other machines can open sessions without authentication.';
      const fix = settingName(
        file,
        'ssl.clientAuth=need, or enforce.auth.enabled=true',
        'tls.clientAuth: need, or security.authenticationRequired: true',
      );
      add('problem', why, fix);
    }
    if (isOpen && !isClientPort) {
      const who = port.isExposed ? 'Other machines' : 'All programs on this machine';
      const why = `${who} can register services and publish configuration without a token.`;
      add(
        port.isExposed ? 'problem' : 'warning',
        why,
        'platform.auth.tokenFile; "corral token create NAME" makes its lines',
      );
    }
    return findings;
  });
}

function whyPlain(hasTls: boolean): string {
  return hasTls
    ? 'Connections without TLS are still accepted, so passwords and data may cross the network unencrypted.'
    : 'Passwords and data cross the network unencrypted.';
}

function noPlainPort(file: Facts['settingsFile'], hasTls: boolean): string {
  return hasTls
    ? settingName(file, 'remove clientPort, once all clients use TLS', 'clients.plainEnabled: false')
    : settingName(file, 'secureClientPort and ssl.* instead of clientPort', 'clients.tlsPort and tls');
}

/** The ports between members. */
export function judgeQuorum({ quorum, settingsFile: file }: Facts): Finding[] {
  return quorum.flatMap(({ acceptsPlain, hasTls, isExposed, place, requiresSecret }): Finding[] => {
    if (requiresSecret || (hasTls && !acceptsPlain)) return [];
    const where = `${place} (quorum)`;
    if (hasTls) {
      const why = 'Members without TLS are still accepted, so a stranger can take the place of a stopped member.';
      const fix = settingName(file, 'portUnification=false', 'ensemble.portUnification: false');
      return [{ severity: 'warning', where, why, fix }];
    }
    const why = 'Members do not authenticate, so a stranger can take the place of a stopped one and write everything.';
    const fix = settingName(
      file,
      'sslQuorum=true, or corral.ensembleSecretFile',
      'ensemble.tlsEnabled: true, or ensemble.secretFile',
    );
    return [{ severity: isExposed ? 'problem' : 'warning', where, why, fix }];
  });
}
