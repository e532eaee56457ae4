/** From a file and the environment to the configuration that a platform runs with. */
import type { GateSpec } from '@corral/live-config/internal';
import { type Audit, ConfigurationError, type ConfigurationProblem, isLoopback } from '@corral/primitives';
import { applySettings, type WrittenValue } from '@corral/server-kit';
import type { ConnectionOptions } from 'node:tls';
import type { Tracing } from '../tracing.js';
import { PlatformSettings } from './platform-settings.js';
import type { FileReading } from './read-file.js';
import { readNamedEntries, settings } from './setting.js';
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

// The gates that stages of gradual releases may name: the group `platform.gates` of a corral.yaml.

const FIELDS: Readonly<Record<GateSpec['kind'], { needed: readonly string[]; more: readonly string[] }>> = {
  registry: { needed: ['service'], more: [] },
  http: { needed: ['url'], more: [] },
  prometheus: { needed: ['url', 'query'], more: ['min', 'max'] },
};

function problemOfGate(spec: unknown): string | undefined {
  if (typeof spec !== 'object' || spec === null) return 'is a group; allowed: kind, and what that kind needs';
  const values = spec as Record<string, unknown>;
  const fields = Object.hasOwn(FIELDS, String(values['kind'])) ? FIELDS[values['kind'] as GateSpec['kind']] : undefined;
  if (fields === undefined) {
    return `kind is ${JSON.stringify(values['kind'])}; allowed: ${Object.keys(FIELDS).join(', ')}`;
  }
  const unknown = Object.keys(values).find(
    (key) => key !== 'kind' && ![...fields.needed, ...fields.more].includes(key),
  );
  if (unknown !== undefined) {
    return `${unknown} does not exist; allowed: ${['kind', ...fields.needed, ...fields.more].join(', ')}`;
  }
  for (const field of fields.needed) {
    if (typeof values[field] !== 'string' || values[field] === '') return `${field} is missing; allowed: a text`;
  }
  if (fields.needed.includes('url') && !isHttpUrl(String(values['url']))) {
    return `url is ${JSON.stringify(values['url'])}; allowed: an address that begins with http:// or https://`;
  }
  if (fields.more.includes('min')) return problemOfBounds(values['min'], values['max']);
  return undefined;
}

function problemOfBounds(min: unknown, max: unknown): string | undefined {
  const isNumber = (value: unknown): boolean => typeof value === 'number' && Number.isFinite(value);
  if (min === undefined && max === undefined) return 'has no bound; allowed: min, max or both';
  const wrong = [min, max].find((value) => value !== undefined && !isNumber(value));
  return wrong === undefined ? undefined : `min and max are numbers, not ${JSON.stringify(wrong)}`;
}

function isHttpUrl(text: string): boolean {
  return URL.canParse(text) && ['http:', 'https:'].includes(new URL(text).protocol);
}

const PREFIX = 'CORRAL_PLATFORM_';
const PLACE = 'environment';
/** OpenTelemetry's own variable, for every program of a machine. */
const OTLP_ENDPOINT = 'OTEL_EXPORTER_OTLP_ENDPOINT';
/** Kubernetes tells each pod about the services of its namespace. That of a service "corral-platform" begins with our prefix. */
const SERVICE_LINK_NAME = /_SERVICE_HOST$|_SERVICE_PORT(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/;
const SERVICE_LINK_VALUE = /^(tcp|udp|sctp):\/\//;

/** What the environment says. A variable with our prefix that is no setting is a mistake, and told. */
function readEnvironment(environment: NodeJS.ProcessEnv): {
  readonly values: readonly WrittenValue[];
  readonly problems: readonly ConfigurationProblem[];
} {
  const values: WrittenValue[] = [];
  const problems: ConfigurationProblem[] = [];
  const { [OTLP_ENDPOINT]: endpoint, OTEL_SDK_DISABLED: disabled } = environment;
  if (endpoint && disabled !== 'true') {
    values.push({ property: 'tracingEndpoint', value: endpoint, key: OTLP_ENDPOINT, place: PLACE });
  }
  for (const [key, text] of Object.entries(environment)) {
    if (!key.startsWith(PREFIX) || text === undefined) continue;
    if (SERVICE_LINK_NAME.test(key) || SERVICE_LINK_VALUE.test(text)) continue;
    const setting = settings.find(({ variable }) => variable === key);
    if (setting !== undefined) {
      values.push({
        property: setting.property,
        value: setting.fromText(text),
        key,
        place: PLACE,
      });
    } else {
      const sentence = `does not exist; allowed: ${settings.map(({ variable }) => variable).join(', ')}`;
      problems.push({ place: PLACE, key, sentence });
    }
  }
  return { values, problems };
}
