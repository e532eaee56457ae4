import * as probes from '@corral/probes';
import { withDeadline } from '@corral/timing';
import type { LookupFunction } from 'node:net';
import type { Duplex } from 'node:stream';
import type { HealthCheckSpec, HttpCheckSpec, ServiceInstance } from '../instance/instance.js';
import { namedPort } from '../instance/named-ports.js';

/** The instance and the check that a probe runs, with its time limit. */
export interface ProbeTarget {
  readonly instance: ServiceInstance;
  readonly check: HealthCheckSpec;
  /** Aborted when the time is up. */
  readonly signal: AbortSignal;
  /** Resolves the address when it is a name; the system's resolver by default. */
  readonly lookup?: LookupFunction;
  /** A probe calls this before it follows a redirect to another port. It returns the `lookup` for that port, or throws to forbid it. */
  readonly lookupFor?: (port: number) => LookupFunction;
  /** A simulation opens the connections of an HTTP probe with this function. */
  readonly connect?: (port: number) => Duplex;
  /** Called once the probe has a connection, if it then awaits an answer. */
  readonly onConnect?: () => void;
  /** @internal Called when a lookup begins. The returned function is called when it has ended. */
  readonly onLookup?: () => () => void;
  /** Called before the probe resolves, if it succeeds with a warning. */
  readonly onWarning?: (reason: string) => void;
}

/**
 * A check was not allowed to run. Checks are restricted because callers choose the address, and a platform may reach addresses that they
 * cannot.
 */
export class CheckDeniedError extends Error {
  override readonly name = 'CheckDeniedError';
  /** Whether only a rate limit prevented the check, so that a later check may run. */
  readonly isTemporary: boolean;

  constructor(message: string, { isTemporary = false } = {}) {
    super(message);
    this.isTemporary = isTemporary;
  }
}

/** Tries to reach an instance. Resolves when that went well; rejects with what went wrong. */
export type Probe = (target: ProbeTarget) => Promise<void>;

/** A probe for each kind of check. Without one for gRPC, instances that ask for it stay `unknown`. */
export interface Probes {
  readonly http: Probe;
  readonly tcp: Probe;
  readonly grpc?: Probe;
}

/** Limits a probe. One whose time ends during a lookup has learned nothing about the instance, so it is repeated once after the lookup. */
export async function withProbeDeadline(
  deadline: Parameters<typeof withDeadline>[0],
  probe: (limit: Pick<ProbeTarget, 'onLookup' | 'signal'>) => Promise<void> | undefined,
): Promise<void> {
  let lookingUp: Promise<void> | undefined;
  const onLookup = (): (() => void) => {
    let end: () => void;
    lookingUp = new Promise((resolve) => (end = resolve));
    return () => ((lookingUp = undefined), end());
  };
  try {
    await withDeadline(deadline, (signal) => probe({ onLookup, signal }));
  } catch (error) {
    if (lookingUp === undefined || deadline.signal?.aborted === true) throw error;
    await lookingUp;
    await withDeadline(deadline, (signal) => probe({ signal }));
  }
}

/** Where the check of an instance goes: the port it names, or the instance's own. */
export function portOf({ instance, check }: Pick<ProbeTarget, 'instance' | 'check'>): number {
  if (check.portName !== undefined) {
    const named = namedPort(instance, check.portName);
    if (named === undefined) throw new Error(`the instance has no port named ${check.portName}`);
    return named;
  }
  const isTls = check.kind !== 'tcp' && check.tls === true;
  const port = check.port ?? (isTls ? instance.sslPort : undefined) ?? instance.port ?? instance.sslPort;
  if (port === undefined) throw new Error('the instance has no port');
  return port;
}

// The probes of `@corral/probes`, aimed at an instance. Their messages are stored beside the instance's health.

function placeOf(target: ProbeTarget): probes.TcpTarget {
  return { host: target.instance.address, port: portOf(target), lookup: target.lookup, onConnect: target.onConnect };
}

async function run(probe: probes.Probe, signal: AbortSignal, statusPrefix: string): Promise<void> {
  try {
    await probe(signal);
  } catch (error) {
    throw error instanceof probes.UnhealthyStatusError ? new Error(`${statusPrefix} ${error.status}`) : error;
  }
}

/** Passes when the instance accepts a connection. */
const tcpProbe: Probe = async (target) => void (await probes.tcpProbe(placeOf(target))(target.signal));

/**
 * Passes when the instance answers with an expected status. The certificate is not verified, because the check is only about availability.
 */
const httpProbe: Probe = async (target) => {
  const { check, connect, lookupFor, signal } = target;
  if (check.kind !== 'http') throw new TypeError(`a check of kind ${check.kind} does not use HTTP`);
  const { followsRedirects, headers, method, path = '/health', statuses, tls, tlsServerName } = check;
  const request = { followsRedirects, headers, method, path, statuses, tls, tlsServerName };
  try {
    await probes.httpProbe({ ...placeOf(target), ...request, connect, lookupFor })(signal);
  } catch (error) {
    if (!(error instanceof probes.UnhealthyStatusError)) throw error;
    const reason = `the status is ${error.status}`;
    if (!warningStatusesOf(check, target.instance).includes(Number(error.status)))
      throw new Error(reason, { cause: error });
    target.onWarning?.(reason);
  }
};

/**
 * The probes alone can exhaust an application's rate limit, on all its instances at once. The status 429 then says nothing about the
 * instance's health, so by default it neither takes an instance out of service nor puts one in.
 */
function warningStatusesOf(check: HttpCheckSpec, { health, status }: ServiceInstance): readonly number[] {
  const isInService = status !== 'DOWN' && health !== 'failing';
  return check.warningStatuses ?? (isInService && check.statuses === undefined ? [429] : []);
}

/** Passes when the instance answers SERVING. */
const grpcProbe: Probe = async (target) => {
  const { check, signal } = target;
  if (check.kind !== 'grpc') throw new TypeError(`a check of kind ${check.kind} is not for gRPC`);
  const { serviceName: service = '', tls, tlsServerName } = check;
  await run(probes.grpcProbe({ ...placeOf(target), service, tls, tlsServerName }), signal, 'the instance says');
};

export const networkProbes: Probes = { http: httpProbe, tcp: tcpProbe, grpc: grpcProbe };
