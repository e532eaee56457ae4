/** From a file and the environment to the configuration that a platform runs with. */
import { applySettings, type WrittenValue } from '@corral/server-kit';
import type { ConnectionOptions } from 'node:tls';
import type { GateSpec } from '@corral/live-config/internal';
import { type Audit, ConfigurationError, type ConfigurationProblem, isLoopback } from '@corral/primitives';
import type { Tracing } from '../tracing.js';
import { problemOfGate } from './gates.js';
import { readNamedEntries } from './named-entries.js';
import { PlatformSettings } from './platform-settings.js';
import { readEnvironment } from './read-environment.js';
import type { FileReading } from './read-file.js';
import { settings } from './setting.js';
import { problemOfWebhook, type WebhookSpec } from './webhooks.js';

/** The configuration of a platform: complete, validated, frozen. */
export interface PlatformConfig extends Readonly<PlatformSettings> {
  readonly gates: ReadonlyMap<string, GateSpec>;
  readonly webhooks: ReadonlyMap<string, WebhookSpec>;
  /** Where events of the audit log go, if it is enabled. */
  readonly audit?: Audit | undefined;
  /** The tracer, which is set only while tracing is on. */
  readonly tracing?: Tracing | undefined;
  /** Returns the TLS options for reaching the member in the same process, if that member accepts only TLS. */
  readonly memberTls?: (() => ConnectionOptions) | undefined;
  /** Returns the metrics of the member in the same process, if there is one. */
  readonly scrapeMember?: (() => Promise<string>) | undefined;
  /** The key that the server in the same process has generated. It encrypts only while no other key is configured. */
  readonly generatedKeyFile?: string | undefined;
  /** Identifies the member in the same process, and is the same after a restart. */
  readonly memberHome?: string | undefined;
}

/** Where a configuration comes from. */
export interface ConfigurationSources {
  /** The path of a corral.yaml. Only its group `platform` is read. */
  readonly file?: string | undefined;
  readonly environment: NodeJS.ProcessEnv;
  /** The members of the ensemble, as given on the command line. This overrides the file and the environment. */
  readonly connect?: string | undefined;
}

/** Reads and validates the configuration of a platform. @throws ConfigurationError that lists everything that is wrong. */
export async function loadPlatformConfiguration(sources: ConfigurationSources): Promise<PlatformConfig> {
  const file = await readFile(sources.file);
  const environment = readEnvironment(sources.environment);
  const place = sources.file ?? 'defaults';
  const gates = readNamedEntries<GateSpec>('gates', file.gates, place, problemOfGate);
  const webhooks = readNamedEntries<WebhookSpec>('webhooks', file.webhooks, place, problemOfWebhook);
  const written: WrittenValue[] = [...file.values, ...environment.values];
  if (sources.environment['CORRAL_INSECURE'] === 'true')
    written.push({ property: 'isInsecure', value: true, key: 'CORRAL_INSECURE', place: 'environment' });
  if (sources.connect !== undefined) {
    written.push({ property: 'connect', value: sources.connect, key: '--server', place: 'command line' });
  }
  const candidate = new PlatformSettings();
  const problems = [
    ...file.problems,
    ...environment.problems,
    ...gates.problems,
    ...webhooks.problems,
    ...applySettings(candidate, written),
  ];
  if (problems.length === 0) problems.push(...problemsAmong(candidate, written));
  if (problems.length > 0) throw new ConfigurationError(place, problems);
  return Object.freeze({ ...candidate, gates: gates.entries, webhooks: webhooks.entries });
}

async function readFile(file: string | undefined): Promise<FileReading> {
  if (file === undefined) return { values: [], problems: [], gates: undefined };
  // The YAML parser is 25 ms of start that is not needed without a file.
  const { readPlatformFile } = await import('./read-file.js');
  return readPlatformFile(file);
}

/** What is wrong with settings that are each allowed. */
function problemsAmong(candidate: PlatformSettings, written: readonly WrittenValue[]): ConfigurationProblem[] {
  return [
    ...openToStrangers(candidate, written),
    ...incompleteOpenId(candidate, written),
    ...storedTokensAlone(candidate, written),
    ...mixedTrees(candidate, written),
  ];
}

function openToStrangers(candidate: PlatformSettings, written: readonly WrittenValue[]): ConfigurationProblem[] {
  const hasTls = candidate.tlsCertFile !== undefined;
  const hasTokens = candidate.tokenFile !== undefined;
  if (candidate.isInsecure || (hasTls && (hasTokens || candidate.tlsClientAuth === 'need'))) return [];
  const [fault, remedy] = hasTokens
    ? ['would accept tokens from the network without TLS', 'platform.tls.certFile']
    : ['is open to the network without authentication', 'platform.auth.tokenFile and platform.tls.certFile'];
  const open: [keyof PlatformSettings, string][] = [['httpAddress', candidate.httpAddress]];
  if (candidate.grpcEnabled) open.push(['grpcAddress', candidate.grpcAddress]);
  if (candidate.consulEnabled && candidate.consulAddress !== undefined)
    open.push(['consulAddress', candidate.consulAddress]);
  return open
    .filter(([, address]) => !isLoopback(address))
    .map(([property, address]) => ({
      ...placeOf(property, written),
      sentence: `${JSON.stringify(address)} ${fault}; allowed: a loopback address, or ${remedy} beside it, or --insecure (CORRAL_INSECURE=true)`,
    }));
}

function storedTokensAlone(
  { hasStoredTokens, tokenFile }: PlatformSettings,
  written: readonly WrittenValue[],
): ConfigurationProblem[] {
  if (!hasStoredTokens || tokenFile !== undefined) return [];
  return [
    {
      ...placeOf('hasStoredTokens', written),
      sentence: 'needs platform.auth.tokenFile, with the admin who issues the first token',
    },
  ];
}

function incompleteOpenId(
  { oidcAudience, oidcIssuer, tokenFile }: PlatformSettings,
  written: readonly WrittenValue[],
): ConfigurationProblem[] {
  if (oidcIssuer === undefined || (oidcAudience !== undefined && tokenFile !== undefined)) return [];
  const sentence = 'needs platform.auth.oidc.audience, and platform.auth.tokenFile, which says what groups may do';
  return [{ ...placeOf('oidcIssuer', written), sentence }];
}

/** What Spring's programs are shown is written and deleted as releases say, so nothing else may be there. */
function mixedTrees(
  { springNamespace, springRoot, configRoot, registryRoot }: PlatformSettings,
  written: readonly WrittenValue[],
): ConfigurationProblem[] {
  if (springNamespace === undefined) return [];
  const other = [configRoot, registryRoot].find((root) => isWithin(root, springRoot) || isWithin(springRoot, root));
  if (other === undefined) return [];
  const sentence = `${JSON.stringify(springRoot)} would mix with ${other}; allowed: a path that is neither above nor below it`;
  return [{ ...placeOf('springRoot', written), sentence }];
}

function isWithin(path: string, above: string): boolean {
  return `${path}/`.startsWith(`${above}/`);
}

function placeOf(property: string, written: readonly WrittenValue[]): Omit<ConfigurationProblem, 'sentence'> {
  const source = written.findLast((value) => value.property === property);
  if (source !== undefined) return { place: source.place, line: source.line, key: source.key };
  return {
    place: 'defaults',
    key: `platform.${settings.find((setting) => setting.property === property)?.path ?? property}`,
  };
}
