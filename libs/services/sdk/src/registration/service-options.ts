import type { InstanceSpec } from '@corral/registry';

/**
 * How this instance is registered.
 *
 * The registered address is `registerService.address`, or else the address the server is bound to. For a server bound to all interfaces,
 * it is the interface that routes to the ensemble.
 *
 * Every port is also registered under a name: `http`, `https`, `grpc` or `tcp`, and `grpc-2` for a second server. Clients choose the port
 * of their protocol, so an application with `connectMicroservice` needs no option. If `registerService.port` is not a port on which the
 * application listens, as with published ports, list the others in `registerService.ports`. A server on loopback is left out unless the
 * instance's address is loopback too.
 */
export interface ServiceOptions extends Omit<
  InstanceSpec,
  'service' | 'incarnation' | 'host' | 'hostAddresses' | 'address' | 'status' | 'drain'
> {
  /** The name of the service, by which clients find it. */
  readonly name: string;
  /**
   * The address for clients. Default: the address that the server is bound to, or that of the interface towards the ensemble. Set it if
   * clients reach this instance through a proxy or a published port.
   */
  readonly address?: string;
  /** The port for clients. Default: the port on which the server listens, also after `listen(0)`. */
  readonly port?: number;
  /**
   * A fixed time between marking the instance as draining and removing its registration. By default, the drain ends when the callers have
   * confirmed it and the instance is idle. The drain takes 1 s if some callers cannot confirm, and outlasts the TTL if some use DNS.
   */
  readonly drainGraceMs?: number;
  /**
   * The longest time that a shutdown waits for the registration to be removed, including the drain. Default: `drainGraceMs` plus 4 s, or,
   * without `drainGraceMs`, 5 s plus the wait for DNS clients, and up to `shutdownTimeoutMs` while callers restart to drop the instance.
   */
  readonly leaveTimeoutMs?: number;
}
