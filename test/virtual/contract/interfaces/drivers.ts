/** The same operations through each interface, for interfaces.spec.ts. An interface leaves out what it does not offer. */
import { ConfigStore } from '@corral/live-config';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type GrpcDialogue, problemIn } from '../support/grpc-client.js';
import type { Body } from '../support/http-api.js';
import { type Environment, type InterfaceStage, tokenOf } from './interface-stage.js';

/** An instance with the id `i1`, and the lease that it got. */
export interface Registered {
  readonly service: string;
  readonly leaseId: string;
}

/** Each operation rejects with the interface's own description of the problem, after the kind of problem if it has one. */
export interface Driver {
  publish(application: string, content: string): Promise<unknown>;
  instanceIds?(service: string): Promise<string[]>;
  register?(service: string, fields: object): Promise<Registered>;
  change?(instance: Registered, fields: { readonly address?: string; readonly metadata?: object }): Promise<unknown>;
  drain?(service: string): Promise<unknown>;
  close?(): void;
}

/** `name` is that of a token. */
export type OpenDriver = (stage: InterfaceStage, name: string | undefined) => Driver;

const NAMESPACE = 'shop';
const INSTANCE = { id: 'i1', address: '127.0.10.1', port: 80 };
const TTL_MS = 600_000;

const changesOf = (content: string) => [{ name: 'main', format: 'yaml' as const, content }];
const idsOf = ({ instances }: Body): string[] => (instances as { id: string }[]).map(({ id }) => id);
const failure = ({ type, detail }: Body): Error => new Error(`${type} ${detail}`);

export const http: OpenDriver = (stage, name) => {
  const { platform } = stage;
  const api = stage.http(platform.url, name && tokenOf(name));
  const send = async (method: string, path: string, input?: object): Promise<Body> => {
    const { body, status } = await api.send(method, `/v1/${path}`, input);
    if (status >= 400) throw failure(body);
    return body;
  };
  const instances = (service: string): string => `registry/services/${service}/instances`;
  return {
    publish: (application, content) =>
      send('POST', `config/namespaces/${NAMESPACE}/applications/${application}/releases`, {
        changes: changesOf(content),
      }),
    instanceIds: async (service) => idsOf(await send('GET', instances(service))),
    register: async (service, fields) => {
      const { lease } = await send('POST', instances(service), { ...INSTANCE, ttlMs: TTL_MS, ...fields });
      return { service, leaseId: lease.leaseId };
    },
    change: ({ service, leaseId }, fields) => send('PATCH', `${instances(service)}/i1?leaseId=${leaseId}`, fields),
    drain: (service) => send('PATCH', `${instances(service)}/i1/availability`, { status: 'DRAINING' }),
  };
};

export const grpc: OpenDriver = (stage, name) => {
  const { grpcAddress } = stage.platform;
  const token = name && tokenOf(name);
  const config = stage.grpc(grpcAddress, 'corral/config/v1/config.proto', 'corral.config.v1.Config', token);
  const registry = stage.grpc(grpcAddress, 'corral/registry/v1/registry.proto', 'corral.registry.v1.Registry', token);
  const streams: GrpcDialogue[] = [];
  const fail = (error: unknown): never => {
    throw failure(problemIn(error));
  };
  const register = (message: object): Promise<Body> => {
    const stream = registry.duplex('Register');
    streams.push(stream);
    stream.write(message);
    return Promise.race([stream.failure().then((error) => Promise.reject(error as Error)), stream.next()]).catch(fail);
  };
  return {
    publish: (application, content) =>
      config.call('Publish', { namespace: NAMESPACE, application, changes: changesOf(content) }).catch(fail),
    instanceIds: async (service) => idsOf(await registry.call('List', { service }).catch(fail)),
    register: async (service, fields) => {
      const { leaseId } = await register({ instance: { ...INSTANCE, service, ...fields }, ttlMs: TTL_MS });
      return { service, leaseId };
    },
    change: ({ service, leaseId }, fields) =>
      register({ instance: { ...INSTANCE, service, ...fields }, leaseId, clearMetadata: 'metadata' in fields }),
    close: () => {
      for (const stream of streams) stream.cancel();
      config.close();
      registry.close();
    },
  };
};

function command(stage: InterfaceStage, environment: Environment): Driver {
  return {
    publish: (application, content) => {
      const file = join(stage.home, 'document.yaml');
      writeFileSync(file, content);
      return stage.outputOf(['config', 'publish', `${NAMESPACE}/${application}`, file], environment);
    },
    instanceIds: async (service) =>
      idsOf({ instances: JSON.parse(await stage.outputOf(['service', 'status', service, '-o', 'json'], environment)) }),
    drain: (service) => stage.outputOf(['service', 'drain', service, 'i1'], environment),
  };
}

export const cli: OpenDriver = (stage) => command(stage, stage.direct);

export const remoteCli: OpenDriver = (stage, name) => command(stage, stage.as(name));

export const library: OpenDriver = ({ client }) => ({
  publish: (application, content) =>
    new ConfigStore(client).publish({ scope: { namespace: NAMESPACE, application }, changes: changesOf(content) }),
});
