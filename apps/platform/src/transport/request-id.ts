import { randomUUID } from 'node:crypto';

/** Letters, digits and a few marks: nothing that could forge a log line or a header. */
const SANE = /^[A-Za-z0-9._:/+=-]{1,128}$/;

/** The caller's id of the request when it is sane, else a new one. */
export function requestIdOf(header: string | string[] | undefined): string {
  if (typeof header === 'string' && SANE.test(header)) return header;
  // Node joins a UUID from 20 strings, which a waiting request would keep alive. Converting it makes one string of them.
  return randomUUID().toLowerCase();
}
