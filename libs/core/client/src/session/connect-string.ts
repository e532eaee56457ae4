import { pathFault, ROOT_PATH } from '@corral/model';
import { kindOf } from '@corral/primitives';
import { InvalidOptionError } from '../errors/connection-errors.js';
import type { HostAddress } from '../ports/transport.js';

/** The port of a host without one. */
export const DEFAULT_PORT = 2181;

/** The parsed connect string. */
export interface ConnectString {
  readonly hosts: readonly HostAddress[];
  /** The znode that the client sees as its root; empty for the whole tree. */
  readonly chroot: string;
}

/**
 * Parses `host:port,host:port/chroot`. IPv6 addresses need brackets, and the port is optional. Empty parts, as in `host:port,`, are
 * ignored. The chroot may also follow every host, provided that it is the same for all.
 * @throws InvalidOptionError that names the invalid part
 */
export function parseConnectString(text: string): ConnectString {
  if (typeof text !== 'string') {
    throw new InvalidOptionError('connect', `must be a text such as 10.0.0.1:2181,10.0.0.2:2181, not ${kindOf(text)}`);
  }
  const parts = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map(splitChroot);
  // Templates with a loop also produce `host:port,/chroot`.
  const hosts = parts.map(({ host }) => host).filter((host) => host !== '');
  if (hosts.length === 0) {
    throw new InvalidOptionError('connect', 'names no host; allowed: a text such as 10.0.0.1:2181,10.0.0.2:2181');
  }
  return { hosts: hosts.map(parseHost), chroot: chrootOf(parts) };
}

interface ConnectPart {
  readonly host: string;
  /** `undefined` if the host has none. */
  readonly chroot: string | undefined;
}

function splitChroot(part: string): ConnectPart {
  const slash = part.indexOf('/');
  return slash < 0 ? { host: part, chroot: undefined } : { host: part.slice(0, slash), chroot: part.slice(slash) };
}

/** Apache's client treats everything after the first slash as the chroot, and loses the hosts there. */
function chrootOf(parts: readonly ConnectPart[]): string {
  const chroot = parts.at(-1)?.chroot ?? ROOT_PATH;
  const others = parts.slice(0, -1).map((part) => part.chroot);
  if (!others.every((other) => other === undefined) && !others.every((other) => other === chroot)) {
    throw new InvalidOptionError(
      'connect',
      'the hosts have different chroots; allowed: one behind the last host, such as 10.0.0.1:2181,10.0.0.2:2181/app',
    );
  }
  const fault = pathFault(chroot);
  if (fault !== undefined) throw new InvalidOptionError('connect', `the chroot ${JSON.stringify(chroot)}: ${fault}`);
  return chroot === ROOT_PATH ? '' : chroot;
}

const HOST = /^(?:\[(?<address>[0-9a-fA-F:.%\w]+)\]|(?<name>[^:[\]\s]+))(?::(?<port>\d{1,5}))?$/;

function parseHost(text: string): HostAddress {
  const { address, name, port } = HOST.exec(text)?.groups ?? {};
  const host = address ?? name;
  const number = port === undefined ? DEFAULT_PORT : Number(port);
  if (host === undefined || number < 1 || number > 65_535) {
    throw new InvalidOptionError(
      'connect',
      `${JSON.stringify(text)} is not a host such as 10.0.0.1:2181 or [::1]:2181`,
    );
  }
  return { host, port: number };
}
