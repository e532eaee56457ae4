/** Asks Linux which ports are open. A probe would not do, because a busy generator reads its answer seconds late. */
import { closeSync, openSync, readSync } from 'node:fs';

const MEMORY_MS = 100;
const LISTENING = '00000000:0000 0A';
const page = Buffer.alloc(4096);
let table = '';
let readAtMs = -Infinity;

/** Whether a server listens at exactly this IPv4 address. The answer may be 100 ms old. */
export function isListening(address: string, port: number): boolean {
  if (performance.now() - readAtMs >= MEMORY_MS) [table, readAtMs] = [readListeners(), performance.now()];
  const host = Buffer.from(address.split('.').map(Number).reverse()).toString('hex');
  return table.includes(`${host}:${port.toString(16).padStart(4, '0')} ${LISTENING}`.toUpperCase());
}

/** The listeners come first, so the thousands of connections after them are not read. */
function readListeners(): string {
  const file = openSync('/proc/net/tcp', 'r');
  let text = '';
  let part: string;
  do text += part = page.toString('latin1', 0, readSync(file, page));
  while (part.includes(LISTENING));
  closeSync(file);
  return text;
}
