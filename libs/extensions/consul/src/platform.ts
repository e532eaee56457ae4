/**
 * This file lists all that Consul's API needs of the platform that serves it, apart from the modules' own classes, such as `Registry`.
 * The platform binds each member to its class or function of the same purpose, where the member is documented.
 */
import type { ProblemError } from '@corral/api';
import type { Client } from '@corral/client';
import type { KeyRing, Scope } from '@corral/live-config';
import type { Logger as LibraryLogger } from '@corral/primitives';
import type { InstanceSpec, ServiceInstance } from '@corral/registry';
import type { Probe } from '@corral/registry/internal';
import type { ChangeListener, HostedConnection } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import type { Logger } from 'pino';
import type { ConsulCall, HttpTransport } from './http/consul-call.js';
import type { DataFormat } from './keys/native-keys.js';

/** The platform's connection to the ensemble, with its time limits. */
export abstract class Ensemble {
  abstract readonly client: Client;
  abstract readonly clock: HostClock;
  abstract readonly isConnected: boolean;
  abstract onConnection(listener: () => void): () => void;
  abstract deadline(ms?: number): AbortSignal;
  abstract within<T>(work: Promise<T>, ms?: number): Promise<T>;
  abstract allowingWork<T>(limit: { deadline: AbortSignal }, work: (signal: AbortSignal) => Promise<T>): Promise<T>;
}

export interface FeedTarget extends Scope {
  readonly profiles: readonly string[];
  readonly instanceId: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly masksSecrets?: true | undefined;
}

export interface SubscriberFeed {
  readonly event: { readonly revision: string } | undefined;
  onChange(listener: ChangeListener): () => void;
  reread(): Promise<void>;
}

export abstract class ConsulPlatform {
  abstract readonly config: {
    readonly bodyBytesMax: number;
    readonly configRoot: string;
    readonly consulAddress: string | undefined;
    readonly httpAddress: string;
    readonly consulDatacenter: string;
    readonly consulDataFormat: DataFormat;
    readonly consulReconnectTimeoutMs: number;
  };
  abstract readonly log: Logger;
  abstract readonly libraryLogger: (component: string) => LibraryLogger;
  abstract readonly problemOf: (error: unknown) => ProblemError;
  abstract readonly unknownIfUnanswered: (error: unknown) => unknown;

  abstract readonly http: HttpTransport;
  abstract readonly control: {
    readonly admit: (call: ConsulCall, authorization: string | undefined) => Promise<void> | undefined;
    readonly awaitTurn: (call: ConsulCall) => Promise<boolean> | undefined;
    readonly finish: (call: ConsulCall) => void;
  };
  abstract readonly requests: { finished(call: ConsulCall): void };
  abstract readonly logLevelOf: (call: ConsulCall, status: number) => 'debug' | 'info' | 'warn';
  abstract readonly metrics: { httpRequest(method: string, route: string, status: number, durationMs: number): void };

  abstract readonly registerStatic: (call: ConsulCall, spec: InstanceSpec) => Promise<ServiceInstance>;
  abstract readonly deregisterStatic: (call: ConsulCall, instance: { service: string; id: string }) => Promise<unknown>;
  abstract readonly callers: {
    sawRead(service: string, kind: 'poll', name: string, forMs: number): void;
    sawFilter(service: string, name: string, selector: { dns: { tags: string[] } }, forMs: number): void;
  };
  abstract readonly awaited: { readonly names: ReadonlyMap<string, string> };
  abstract readonly probeTcp: Probe;
  abstract readonly hostAddresses: { find(host: string, type: 'A' | 'AAAA'): Promise<readonly string[]> };

  abstract readonly keys: KeyRing | undefined;
  abstract readonly feeds: {
    during<T>(target: FeedTarget, ready: AbortSignal, use: (feed: SubscriberFeed) => Promise<T>): Promise<T>;
    writing<T>(write: Promise<T>): Promise<T>;
  };
  abstract readonly registerUnlessOutage: (
    target: FeedTarget,
    register: () => Promise<HostedConnection>,
  ) => Promise<HostedConnection>;
}
