import type { ServiceInstance } from '../instance/instance.js';
import { isHttpsPort, namedPort, portFor } from '../instance/named-ports.js';

/** Where HTTP requests to the instance go, without a slash at the end. */
export function urlOf(instance: ServiceInstance, portName?: string): string {
  const { address, sslPort } = instance;
  const port = portFor(instance, 'http') ?? instance.port;
  const host = address.includes(':') ? `[${address}]` : address;
  if (portName !== undefined) {
    return `${isHttpsPort(instance, portName) ? 'https' : 'http'}://${host}:${namedPort(instance, portName)}`;
  }
  if (port !== undefined) {
    // The SDK registers a server with TLS as the main port, and only the name of that port tells its protocol.
    const isTls = namedPort(instance, 'https') === port && namedPort(instance, 'http') !== port;
    return `${isTls ? 'https' : 'http'}://${host}:${port}`;
  }
  return sslPort === undefined ? `http://${host}` : `https://${host}:${sslPort}`;
}

/** What `fetch` and most HTTP clients answer with, as far as it is of interest here. */
interface ResponseLike {
  readonly status: number;
  readonly body?: unknown;
}

/** Whether the value is an HTTP response that says that the server failed. */
export function isServerError(value: unknown): value is ResponseLike {
  if (typeof value !== 'object' || value === null || !('status' in value && 'headers' in value)) return false;
  return typeof value.status === 'number' && value.status >= 500 && value.status <= 599;
}

/** Whether a client such as axios, got or ky threw this for a response below 500: the instance works, and has rejected the request. */
export function isClientError(error: unknown): boolean {
  const { response } = Object(error) as { readonly response?: { status?: unknown; statusCode?: unknown } | null };
  const status = response?.status ?? response?.statusCode;
  return typeof status === 'number' && status >= 300 && status < 500;
}

/** Frees the connection of a response that is not read. */
export function discard(value: unknown): void {
  const { body } = Object(value) as Partial<ResponseLike>;
  if (body instanceof ReadableStream && !body.locked) body.cancel().catch(() => undefined);
}

/** Whether the error, or what caused it, is a connection that was never made: then the service has not seen the request. */
export function wasNotSent(error: unknown): boolean {
  // No `instanceof`: under Jest, the errors of Node's own modules are of another realm.
  if (typeof error !== 'object' || error === null) return false;
  const { cause, code, errors, syscall } = error as NodeJS.ErrnoException & { readonly errors?: unknown };
  if (syscall === 'connect' || syscall === 'getaddrinfo' || code === 'UND_ERR_CONNECT_TIMEOUT') return true;
  // An address with an IPv4 and an IPv6 form is tried twice, and has two errors.
  if (Array.isArray(errors)) return errors.length > 0 && errors.every(wasNotSent);
  return wasNotSent(cause);
}
