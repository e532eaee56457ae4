/** These pure functions convert Consul's definition of a check to one of Corral's checks. */
import { invalidField } from '@corral/api/internal';
import { isLoopback } from '@corral/primitives';
import type { CheckReport, HealthCheckSpec, NamedCheckSpec } from '@corral/registry';
import { CHECK_METHODS, checkHeaders, limits } from '@corral/registry/internal';
import { escapeConsulId } from '../consul-fields.js';
import type { AgentCheck } from './agent-record.js';
import type { Fields } from './fields.js';
import type { IgnoredFields } from './ignored-fields.js';

const TIMEOUT_MS_DEFAULT = 10_000;
const SCRIPT_FIELDS = ['Args', 'ScriptArgs', 'Script', 'DockerContainerID'];
const OTHER_KIND = 'is not supported; use an HTTP, TCP or gRPC check, or a TTL check';
const REFUSED_FIELDS: Readonly<Record<string, string>> = {
  AliasNode: OTHER_KIND,
  AliasService: OTHER_KIND,
  H2PING: OTHER_KIND,
  OSService: OTHER_KIND,
  UDP: OTHER_KIND,
  Body: 'is refused, because platforms send no content to an address that a caller chooses; use a TTL check instead',
};
const IGNORED_FIELDS: Readonly<Record<string, string>> = {
  TCPUseTLS: 'the check opens a plain TCP connection',
  ProxyGRPC: 'Corral does not serve Connect',
  ProxyHTTP: 'Corral does not serve Connect',
  Token: "only the request's own token counts",
};
const HONOURED_FIELDS = [
  ...['CheckID', 'ID', 'Name', 'Notes', 'Status', 'DeregisterCriticalServiceAfter', 'OutputMaxSize', 'TTL'],
  ...['HTTP', 'Method', 'Header', 'DisableRedirects', 'TCP', 'GRPC', 'GRPCUseTLS', 'TLSServerName', 'TLSSkipVerify'],
  ...['Interval', 'Timeout', 'SuccessBeforePassing', 'FailuresBeforeWarning', 'FailuresBeforeCritical'],
];
/** In Consul too, these fields have no effect unless the check is of a kind that Corral refuses, or is registered on its own. */
const IDLE_FIELDS = ['H2PingUseTLS', 'Shell', 'ServiceID'];
const KNOWN_FIELDS = [...HONOURED_FIELDS, ...IDLE_FIELDS, ...Object.keys(IGNORED_FIELDS), 'Namespace', 'Partition'];
const SERVER_NAME = /^[\w.*:-]{1,255}$/;

export interface CheckDefinition {
  readonly spec: NamedCheckSpec;
  readonly extras: AgentCheck;
  /** The check's result until its first probe or report. */
  readonly initial?: CheckReport['health'] | undefined;
}

/** @throws ProblemError */
export function healthOf(status: string | undefined): CheckReport['health'] {
  if (status === 'passing' || status === 'warning') return status;
  if (status === 'critical') return 'failing';
  throw invalidField('Status', 'must be passing, warning or critical');
}

/** @throws ProblemError */
export function refuseScripts(fields: Fields): void {
  const script = SCRIPT_FIELDS.find((name) => fields.has(name));
  if (script !== undefined)
    throw invalidField(script, 'is refused: platforms run no scripts; report the result to a TTL check instead');
}

/**
 * Parses a check. `hosts` are the names by which the check may refer to its instance, starting with the instance's address. @throws
 * ProblemError
 */
export function readCheck(
  fields: Fields,
  id: string,
  hosts: readonly string[],
  ignored: IgnoredFields,
): CheckDefinition {
  refuseScripts(fields);
  fields.refuse(REFUSED_FIELDS);
  ignored.addPresent(fields, IGNORED_FIELDS);
  ignored.addTenancy(fields);
  for (const unknown of fields.unknownNames(KNOWN_FIELDS)) ignored.add(unknown, 'a check has no such field');
  const ttlMs = fields.durationMs('TTL');
  if (['HTTP', 'TCP', 'GRPC'].filter((name) => fields.has(name)).length !== (ttlMs === undefined ? 1 : 0))
    throw invalidField('a check', 'must have exactly one of HTTP, TCP, GRPC and TTL');
  if (ttlMs !== undefined) ignored.addPresent(fields, { Interval: 'a TTL check has no interval' });
  const name = escapeConsulId(id);
  const deregisterAfterMs = fields.durationMs('DeregisterCriticalServiceAfter');
  return {
    spec:
      ttlMs === undefined
        ? { name, ...probeOf(fields, hosts, ignored) }
        : { name, kind: 'ttl', ttlMs: Math.max(ttlMs, limits.checkTtlMsMin) },
    extras: {
      id,
      name: fields.text('Name'),
      notes: fields.text('Notes'),
      deregisterAfterMs,
      outputBytesMax: ignored.unlessInvalid('OutputMaxSize', () =>
        fields.size('OutputMaxSize', limits.reasonLengthMax),
      ),
    },
    initial: fields.has('Status') ? healthOf(fields.text('Status')) : undefined,
  };
}

const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

function probeOf(fields: Fields, hosts: readonly string[], ignored: IgnoredFields): HealthCheckSpec {
  const intervalMs = fields.durationMs('Interval');
  if (intervalMs === undefined) throw invalidField('Interval', 'is required for HTTP, TCP and gRPC checks');
  const timeoutMs = fields.durationMs('Timeout') ?? TIMEOUT_MS_DEFAULT;
  const fall = fields.whole('FailuresBeforeCritical') ?? 1;
  const timing = {
    intervalMs: clamp(intervalMs, limits.checkIntervalMsMin, limits.checkIntervalMsMax),
    timeoutMs: clamp(timeoutMs, limits.checkTimeoutMsMin, limits.checkTimeoutMsMax),
    rise: fields.whole('SuccessBeforePassing') ?? 1,
    fall,
    warnAfter: ignored.unlessInvalid('FailuresBeforeWarning', () => warnAfterOf(fields, fall)),
  };
  const tlsServerName = ignored.unlessInvalid('TLSServerName', () => serverNameOf(fields));
  if (fields.has('TCP'))
    return { kind: 'tcp', ...timing, port: Number(targetOf('TCP', `tcp://${fields.text('TCP')}`, hosts).port) };
  if (fields.has('GRPC')) {
    const { pathname, port } = targetOf('GRPC', `tcp://${fields.text('GRPC')}`, hosts);
    const serviceName = pathname.slice(1) || undefined;
    return { kind: 'grpc', ...timing, port: Number(port), tls: fields.has('GRPCUseTLS'), tlsServerName, serviceName };
  }
  const wanted = fields.text('Method')?.toUpperCase();
  const method = CHECK_METHODS.find((each) => each === wanted);
  if (method !== wanted)
    throw invalidField('Method', `must be one of ${CHECK_METHODS.join(', ')}; use a TTL check for anything else`);
  const url = targetOf('HTTP', fields.text('HTTP')!, hosts);
  const tls = url.protocol === 'https:';
  return {
    kind: 'http',
    ...timing,
    port: Number(url.port || (tls ? 443 : 80)),
    tls,
    tlsServerName,
    path: url.pathname + url.search,
    method,
    headers: headersOf(fields, url, hosts[0]!),
    followsRedirects: !fields.has('DisableRedirects'),
    warningStatuses: [429],
  };
}

/** @throws ProblemError */
function warnAfterOf(fields: Fields, fall: number): number | undefined {
  const warnAfter = fields.whole('FailuresBeforeWarning');
  if ((warnAfter ?? 0) <= fall) return warnAfter;
  throw invalidField('FailuresBeforeWarning', 'cannot be higher than FailuresBeforeCritical');
}

/** @throws ProblemError */
function serverNameOf(fields: Fields): string | undefined {
  const name = fields.text('TLSServerName');
  if (name === undefined || SERVER_NAME.test(name)) return name;
  throw invalidField('TLSServerName', 'must be a host name');
}

/** A server may answer only to the name in the check's URL, so `Host` keeps that name although the probe goes to the instance's address. */
function headersOf(fields: Fields, url: URL, address: string): Record<string, string> | undefined {
  const headers = fields.entries('Header').flatMap(([name, values]): [string, string][] => {
    if (values === null) return [];
    if (!Array.isArray(values) || !values.every((each) => typeof each === 'string'))
      throw invalidField('Header', 'must have a list of strings for each name');
    return values.length === 0 ? [] : [[name, values.join(name.toLowerCase() === 'cookie' ? '; ' : ', ')]];
  });
  const hasHost = headers.some(([name]) => name.toLowerCase() === 'host');
  if (!hasHost && url.hostname !== address) headers.push(['Host', url.host]);
  return headers.length === 0 ? undefined : checkHeaders('Header', Object.fromEntries(headers));
}

/**
 * Parses the target of a check, which must be the instance itself, because platforms probe only its address. `localhost` is accepted,
 * because on a Consul agent it meant the same host.
 */
function targetOf(field: string, text: string, hosts: readonly string[]): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isHttp = field === 'HTTP';
  if (url?.username !== '' || (isHttp ? !/^https?:$/.test(url.protocol) : url.port === ''))
    throw invalidField(field, isHttp ? 'must be an http or https URL without credentials' : 'must be HOST:PORT');
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1').toLowerCase();
  if (isLoopback(host) || host === '0.0.0.0' || hosts.some((each) => each.toLowerCase() === host)) return url;
  throw invalidField(field, `must name the address of the service, ${hosts[0]}, or localhost; not ${host}`);
}
