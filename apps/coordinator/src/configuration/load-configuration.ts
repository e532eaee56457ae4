import { ConfigurationError, type ConfigurationProblem, decodeText } from '@corral/primitives';
import { applySettings, readSettingsFile, type WrittenValue } from '@corral/server-kit';
import { readFileSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import { type CoordinatorConfig, coordinatorConfigOf, problemsAmong } from './coordinator-config.js';
import { CoordinatorSettings } from './coordinator-settings.js';
import { checkOwnPorts, type EnsembleConfig, ensembleConfigOf } from './ensemble-config.js';
import type { Ensemble, EnsembleMember } from './ensemble-lines.js';
import type { ConfigurationRemark, FileValues } from './file-values.js';
import { settings } from './setting.js';
import { readZooCfg } from './zoo-cfg.js';

/** A configuration, with the remarks about its file that should be logged at the start. */
export interface LoadedConfiguration {
  readonly config: CoordinatorConfig;
  readonly remarks: readonly ConfigurationRemark[];
}

/**
 * Reads and validates a zoo.cfg or a corral.yaml. A file that ends in `.yaml` or `.yml` is read as the latter. Without a file, it returns
 * the defaults.
 * @throws ConfigurationError that lists everything that is wrong.
 */
export async function loadConfiguration(file?: string): Promise<LoadedConfiguration> {
  if (file === undefined) return { config: coordinatorConfigOf(new CoordinatorSettings(), { file }), remarks: [] };
  const text = readSettingsFile(file, 'a zoo.cfg or a corral.yaml');
  return validate(isYaml(file) ? await readYaml(file, text) : readZooCfg(file, text, readUtf8));
}

export function isYaml(file: string): boolean {
  return ['.yaml', '.yml'].includes(extname(file).toLowerCase());
}

async function readYaml(file: string, text: string): Promise<FileValues> {
  // The YAML parser is 25 ms of start that a zoo.cfg need not wait for.
  const { readCorralYaml } = await import('./corral-yaml.js');
  return readCorralYaml(file, text);
}

function readUtf8(file: string): string {
  return decodeText(readFileSync(file), file);
}

function validate({ file, defaults, values, problems, remarks, ensemble }: FileValues): LoadedConfiguration {
  const candidate = Object.assign(new CoordinatorSettings(), defaults);
  const secrets = settings.filter(({ secret }) => secret).map(({ property }) => property);
  const found = [...problems, ...applySettings(candidate, values, secrets)];
  const ensembleConfig = found.length === 0 ? placeInEnsemble(candidate, ensemble, values, found) : undefined;
  // ZooKeeper's own default, 8080, is often another program's, and its members do without admin pages then.
  const adminRequired = defaults.adminPort === undefined || values.some(({ property }) => property === 'adminPort');
  const config = coordinatorConfigOf(candidate, { file, ensemble: ensembleConfig, adminRequired });
  if (found.length === 0) found.push(...problemsAmong(config));
  if (found.length > 0) {
    found.sort((a, b) => (a.line ?? 0) - (b.line ?? 0));
    // Warnings are listed as well, so that an operator edits the file once.
    const warnings = remarks.filter(({ level }) => level === 'warn');
    throw new ConfigurationError(file, [
      ...found,
      ...warnings.map(({ sentence }) => ({ key: '', line: undefined, sentence })),
    ]);
  }
  return { config, remarks: [...remarks, ...remarksAbout(candidate, ensembleConfig)] };
}

/** Finds out which member this is. Its line may tell where it serves clients. */
function placeInEnsemble(
  candidate: CoordinatorSettings,
  ensemble: Ensemble,
  values: readonly WrittenValue[],
  problems: ConfigurationProblem[],
): EnsembleConfig | undefined {
  const dataDirectory = resolve(candidate.dataDirectory ?? '.');
  const { serverId, standaloneEnabled } = candidate;
  const config = ensembleConfigOf({ ensemble, dataDirectory, serverId, standaloneEnabled }, problems);
  // A member that stands alone needs no myid: the only line is its own.
  const own = config?.self ?? (ensemble.members.length === 1 ? ensemble.members[0] : undefined);
  if (own !== undefined) applyOwnLine(candidate, own, values, problems);
  if (config !== undefined) checkOwnPorts(config.self, candidate.clientPort, problems);
  return config;
}

function remarksAbout(candidate: CoordinatorSettings, ensemble: EnsembleConfig | undefined): ConfigurationRemark[] {
  const { peerType } = candidate;
  if (ensemble === undefined || peerType === undefined || peerType === ensemble.self.role) return [];
  const line = `server.${String(ensemble.serverId)}`;
  return [
    { level: 'warn', sentence: `peerType says ${peerType}, and ${line} says ${ensemble.self.role}, which counts` },
  ];
}

// Where a member serves its clients: the file's own keys and its `server.N` line both may say so.

const EVERY_ADDRESS: ReadonlySet<unknown> = new Set(['0.0.0.0', '::']);

/**
 * Gives the settings what the member's own line says behind the semicolon. As in ZooKeeper, the line counts beside `clientPort` too, and
 * the two may not contradict each other. An address wins over no address, so that no more is opened than the file asks for.
 */
function applyOwnLine(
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
