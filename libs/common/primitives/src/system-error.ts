/** Errors of the operating system, as codes and as messages. */
import { NotTextError } from './decode-text.js';

/** The code of a system error, such as `ENOSPC`. Does not use `instanceof`, which fails across the realms of Jest. */
export function errorCodeOf(error: unknown): string | undefined {
  if (error === null || typeof error !== 'object' || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

/** The code of the system error that is this error or one of its causes. */
export function systemCodeIn(error: unknown): string | undefined {
  const code = errorCodeOf(error);
  if (code !== undefined && /^E[A-Z]+$/.test(code)) return code;
  const { cause } = Object(error) as ErrorOptions;
  return cause === undefined ? undefined : systemCodeIn(cause);
}

interface ErrorLocation {
  readonly port?: number;
  readonly address?: string;
  readonly hostname?: string;
  readonly path?: string;
}

/**
 * A message for the operator: `127.0.0.1:2181 is taken: another program listens there`. `place` is used if the error names no address or file.
 * Undefined if the error is not one that an operator can fix.
 */
export function describeSystemError(error: unknown, place: string): string | undefined {
  if (error instanceof NotTextError) return error.message;
  const code = errorCodeOf(error);
  return code === undefined ? undefined : messageFor(code, locationOf(error as ErrorLocation) ?? place);
}

function locationOf({ port, address = '', hostname, path }: ErrorLocation): string | undefined {
  if (port === undefined) return path ?? hostname;
  return `${address.includes(':') ? `[${address}]` : address}:${port}`;
}

function messageFor(code: string, where: string): string | undefined {
  switch (code) {
    case 'EADDRINUSE':
      return `${where} is taken: another program listens there`;
    case 'EADDRNOTAVAIL':
      return `${where} is not an address of this machine`;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `${where}: the host name has no address`;
    case 'EACCES':
    case 'EPERM':
      return `${where}: permission denied`;
    case 'ENOENT':
      return `${where} does not exist`;
    case 'ENOTDIR':
      return `${where} is not a directory`;
    case 'EEXIST':
      return `${where} exists already`;
    case 'EISDIR':
      return `${where} is a directory`;
    case 'ENOSPC':
      return `${where}: no space left on the disk`;
    case 'EROFS':
      return `${where}: the file system is read-only`;
    default:
      return undefined;
  }
}
