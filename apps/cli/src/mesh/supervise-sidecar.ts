import type { Companion } from '@corral/run';
import type { HostPort, Inbound, SocketPath } from './bootstrap-files.js';
import { activeListeners } from './envoy-admin.js';
import { accepts, foreignPort, type ListenerPort, type PortWatch } from './port-watches.js';

export interface Sidecar {
  readonly admin: HostPort | SocketPath;
  readonly ports: readonly ListenerPort[];
  /** Those of the ports that the health check connects to. A connection to an upstream's would reach the database. */
  readonly checked: readonly HostPort[];
  /** Nothing may accept connections at this address; see `bypassOf`. */
  readonly bypass?: HostPort | undefined;
}

/** The sidecar is healthy only once it is known to own its ports, and has failed if another program took one, or if callers can bypass it. */
export function sidecarHealth(
  { admin, bypass, checked, ports }: Sidecar,
  watch: PortWatch,
): Pick<Companion, 'check' | 'failure'> {
  let ownsPorts = false;
  let fail!: (reason: string) => void;
  const failure = new Promise<string>((resolve) => (fail = resolve));
  foreignPort(ports, (signal) => activeListeners(admin, signal), watch).then(
    (taken) => {
      if (taken === undefined) ownsPorts = true;
      else fail(`${taken.host}:${taken.port} is taken: another program listens there; change ${taken.flag}`);
    },
    () => undefined,
  );
  const check = async (signal: AbortSignal): Promise<void> => {
    if (!ownsPorts) throw new Error('Envoy does not listen on all of its ports yet');
    // Every check looks, because a program may open its port late, or on other addresses after a restart.
    if (bypass !== undefined && (await accepts(bypass, watch))) {
      const reason = `${bypass.host}:${bypass.port} is reachable around the sidecar, without TLS and rules; let the program listen on 127.0.0.1 only, or pass --insecure`;
      fail(reason);
      throw new Error(reason);
    }
    await Promise.all(checked.map((address) => watch.connect(address, signal)));
  };
  return { check, failure };
}

/** Returns the address at which a program that listens on all interfaces would get calls that no rule has checked. */
export function bypassOf({ app, listen }: Inbound): HostPort | undefined {
  // What would answer there otherwise is the program on loopback, or the sidecar itself.
  return listen.host === app.host || listen.port === app.port ? undefined : { host: listen.host, port: app.port };
}
