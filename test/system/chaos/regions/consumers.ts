/** What programs in a region see through DNS, xDS and `corral run`. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { loadSync, type MessageTypeDefinition } from '@grpc/proto-loader';
import { decode, encode, type OptAnswer } from 'dns-packet';
import { GrpcApi, PROTO_ROOT } from '../../../virtual/contract/support/grpc-client.js';
import type { Body } from '../../../virtual/contract/support/http-api.js';
import { RunningProgram } from '../../../harness/running-program.js';

const ASSIGNMENT = 'envoy.config.endpoint.v3.ClusterLoadAssignment';
const ANSWER_MS_MAX = 30_000;

/** The addresses of a service, and whether the answer has the extended error "Stale Answer" of RFC 8914. */
export async function lookUp(port: number, service: string): Promise<{ addresses: string[]; isStale: boolean }> {
  const socket = createSocket('udp4');
  try {
    const edns = { type: 'OPT', name: '.', udpPayloadSize: 1232 } as OptAnswer;
    const questions = [{ type: 'A', name: `${service}.service.corral` } as const];
    socket.send(encode({ id: 1, type: 'query', questions, additionals: [edns] }), port, '127.0.0.1');
    const [bytes] = (await once(socket, 'message', { signal: AbortSignal.timeout(ANSWER_MS_MAX) })) as [Buffer];
    const { additionals = [], answers = [] } = decode(bytes);
    const options = additionals.flatMap((record) => (record.type === 'OPT' ? record.options : []));
    return {
      addresses: answers.flatMap((answer) => (answer.type === 'A' ? [answer.data] : [])).sort(),
      isStale: options.some(({ code, data }) => (code as number) === 15 && data?.readUInt16BE(0) === 3),
    };
  } finally {
    socket.close();
  }
}

/** Returns the priority that xDS gives a new proxy for each address of a service. */
export async function prioritiesOf(grpcAddress: string, service: string): Promise<Record<string, number>> {
  const file = 'envoy/service/discovery/v3/discovery.proto';
  const api = new GrpcApi(grpcAddress, file, 'envoy.service.discovery.v3.AggregatedDiscoveryService');
  const stream = api.duplex('StreamAggregatedResources');
  try {
    stream.write({ node: { id: 'proxy' }, typeUrl: `type.googleapis.com/${ASSIGNMENT}`, resourceNames: [service] });
    const { resources } = await Promise.race([
      stream.next(),
      stream.failure().then((error) => Promise.reject(error as Error)),
    ]);
    const types = loadSync('envoy/config/endpoint/v3/endpoint.proto', { includeDirs: [PROTO_ROOT], defaults: true });
    const { endpoints } = (types[ASSIGNMENT] as MessageTypeDefinition<object, Body>).deserialize(
      resources[0].value as Buffer,
    );
    const priorities: Record<string, number> = {};
    for (const { lbEndpoints, priority } of endpoints) {
      for (const { endpoint } of lbEndpoints) priorities[endpoint.address.socketAddress.address] = priority;
    }
    return priorities;
  } finally {
    stream.cancel();
    api.close();
  }
}

/** A `corral run` as a sidecar. */
export class Sidecar extends RunningProgram {
  constructor(flags: readonly string[]) {
    super('apps/cli/bin/corral.js', ['run', ...flags]);
  }

  get log(): string {
    return this.stderr;
  }
}
