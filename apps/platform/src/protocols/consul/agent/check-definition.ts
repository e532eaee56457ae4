/** Consul's definition of a check as one of Corral's. Pure. */
import { invalidField } from '@corral/api/internal';
import { isLoopback } from '@corral/primitives';
import type { CheckReport, HealthCheckSpec, NamedCheckSpec } from '@corral/registry';
import { escapeConsulId, limits } from '@corral/registry/internal';
import type { AgentCheck } from './agent-record.js';
import type { Fields } from './fields.js';

const TIMEOUT_MS_DEFAULT = 10_000;
const SCRIPT_FIELDS = ['Args', 'ScriptArgs', 'Script', 'DockerContainerID'];
const UNSUPPORTED_FIELDS = ['AliasNode', 'AliasService', 'Body', 'H2PING', 'Header', 'OSService', 'UDP'];

export interface CheckDefinition {
  readonly spec: NamedCheckSpec;
  readonly extras: AgentCheck;
  /** Its result until the first probe or report. */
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

/** `hosts` are the names by which a check may call its instance: the instance's address first. @throws ProblemError */
export function readCheck(fields: Fields, id: string, hosts: readonly string[]): CheckDefinition {
  refuseScripts(fields);
  const unsupported = UNSUPPORTED_FIELDS.find((name) => fields.has(name));
  if (unsupported !== undefined)
    throw invalidField(unsupported, 'is not supported; use a plain HTTP, TCP or gRPC check, or a TTL check');
  const ttlMs = fields.durationMs('TTL');
  if (['HTTP', 'TCP', 'GRPC'].filter((name) => fields.has(name)).length !== (ttlMs === undefined ? 1 : 0))
    throw invalidField('a check', 'must have exactly one of HTTP, TCP, GRPC and TTL');
  const name = escapeConsulId(id);
  const deregisterAfterMs = fields.durationMs('DeregisterCriticalServiceAfter');
  return {
    spec:
      ttlMs === undefined
        ? { name, ...probeOf(fields, hosts) }
        : { name, kind: 'ttl', ttlMs: Math.max(ttlMs, limits.checkTtlMsMin) },
    extras: { id, name: fields.text('Name'), notes: fields.text('Notes'), deregisterAfterMs },
    initial: fields.has('Status') ? healthOf(fields.text('Status')) : undefined,
  };
}

const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

function probeOf(fields: Fields, hosts: readonly string[]): HealthCheckSpec {
  const intervalMs = fields.durationMs('Interval');
  if (intervalMs === undefined) throw invalidField('Interval', 'is required for HTTP, TCP and gRPC checks');
  const timeoutMs = fields.durationMs('Timeout') ?? TIMEOUT_MS_DEFAULT;
  const timing = {
    intervalMs: clamp(intervalMs, limits.checkIntervalMsMin, limits.checkIntervalMsMax),
    timeoutMs: clamp(timeoutMs, limits.checkTimeoutMsMin, limits.checkTimeoutMsMax),
    rise: fields.whole('SuccessBeforePassing') ?? 1,
    fall: fields.whole('FailuresBeforeCritical') ?? 1,
  };
  if (fields.has('TCP'))
    return { kind: 'tcp', ...timing, port: Number(targetOf('TCP', `tcp://${fields.text('TCP')}`, hosts).port) };
  if (fields.has('GRPC')) {
    const { pathname, port } = targetOf('GRPC', `tcp://${fields.text('GRPC')}`, hosts);
    const serviceName = pathname.slice(1) || undefined;
    return { kind: 'grpc', ...timing, port: Number(port), tls: fields.has('GRPCUseTLS'), serviceName };
  }
  if (!/^(?:GET|HEAD)$/i.test(fields.text('Method') ?? 'GET'))
    throw invalidField('Method', 'must be GET; use a TTL check for anything else');
  const { pathname, port, protocol, search } = targetOf('HTTP', fields.text('HTTP')!, hosts);
  const tls = protocol === 'https:';
  const path = pathname + search;
  return { kind: 'http', ...timing, port: Number(port || (tls ? 443 : 80)), tls, path, warningStatuses: [429] };
}

/** Platforms probe only the address of the instance. On an agent, `localhost` meant the same host. */
function targetOf(field: string, text: string, hosts: readonly string[]): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isHttp = field === 'HTTP';
  if (url?.username !== '' || (isHttp ? !/^https?:$/.test(url.protocol) : url.port === ''))
    throw invalidField(field, isHttp ? 'must be an http or https URL without credentials' : 'must be HOST:PORT');
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1').toLowerCase();
  if (isLoopback(host) || host === '0.0.0.0' || hosts.some((each) => each.toLowerCase() === host)) return url;
  throw invalidField(field, `must name the address of the service, ${hosts[0]}, or localhost; not ${host}`);
}
