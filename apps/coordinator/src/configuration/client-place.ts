/** Where a member serves its clients: the file's own keys and its `server.N` line both may say so. */
import type { ConfigurationProblem } from '@corral/primitives';
import type { WrittenValue } from '@corral/server-kit';
import type { CoordinatorSettings } from './coordinator-settings.js';
import type { EnsembleMember } from './ensemble-lines.js';

const EVERY_ADDRESS: ReadonlySet<unknown> = new Set(['0.0.0.0', '::']);

/**
 * Gives the settings what the member's own line says behind the semicolon. As in ZooKeeper, the line counts beside `clientPort` too, and
 * the two may not contradict each other. An address wins over no address, so that no more is opened than the file asks for.
 */
export function applyOwnLine(
  settings: CoordinatorSettings,
  { id, line, client }: EnsembleMember,
  values: readonly WrittenValue[],
  problems: ConfigurationProblem[],
): void {
  if (client === undefined) return;
  const written = (property: string): WrittenValue | undefined => values.find((value) => value.property === property);
  const port = written('clientPort');
  const address = written('clientAddress');
  const contradicts = ({ key, value }: WrittenValue, own: string | number): void => {
    const sentence = `serves clients at ${String(own)}, and ${key} says ${String(value)}; allowed: the same in both`;
    problems.push({ key: `server.${String(id)}`, line, sentence });
  };
  if (port !== undefined && port.value !== client.port) contradicts(port, client.port);
  settings.clientPort = client.port;
  if (client.host === undefined || EVERY_ADDRESS.has(client.host)) {
    if (address === undefined) settings.clientAddress = client.host ?? settings.clientAddress;
    return;
  }
  if (address !== undefined && address.value !== client.host && !EVERY_ADDRESS.has(address.value)) {
    contradicts(address, client.host);
  }
  settings.clientAddress = client.host;
}
