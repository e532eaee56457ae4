/** An instance of the service that is called: it answers with its version and address. */
import { Server, ServerCredentials } from '@grpc/grpc-js';
import type { InstanceStatus, Registration, Registry } from '@corral/registry';

const asIs = (bytes: Buffer): Buffer => bytes;
const GET = {
  path: '/test.Pricing/Get',
  requestStream: false,
  responseStream: false,
  requestSerialize: asIs,
  requestDeserialize: asIs,
  responseSerialize: asIs,
  responseDeserialize: asIs,
};

export class PricingInstance {
  private constructor(
    readonly address: string,
    readonly port: number,
    private readonly server: Server,
    private readonly registrations: readonly Registration[],
  ) {}

  /** Without credentials it speaks no TLS. */
  static async start(
    registry: Registry,
    address: string,
    version: string,
    { credentials, services = ['pricing'] }: { credentials?: ServerCredentials; services?: readonly string[] } = {},
  ): Promise<PricingInstance> {
    const server = new Server();
    server.addService(
      { Get: GET },
      {
        Get: (_call: unknown, done: (error: null, answer: Buffer) => void) =>
          done(null, Buffer.from(`${version} ${address}`)),
      },
    );
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync(`${address}:0`, credentials ?? ServerCredentials.createInsecure(), (error, bound) => {
        if (error === null) resolve(bound);
        else reject(error);
      });
    });
    const ports = credentials === undefined ? { port } : { sslPort: port };
    const registrations = services.map((service) => registry.register({ service, address, version, ...ports }));
    return new PricingInstance(address, port, server, await Promise.all(registrations));
  }

  async setStatus(status: InstanceStatus): Promise<void> {
    await Promise.all(this.registrations.map((registration) => registration.update({ status })));
  }

  /** Leaves as a service should: it says so, finishes what it has, and ends. */
  async drain(): Promise<void> {
    await Promise.all(this.registrations.map((registration) => registration.drain({ graceMs: 1_000 })));
    await new Promise<void>((resolve) => this.server.tryShutdown(() => resolve()));
  }

  /** Deregisters, and keeps answering. */
  async leave(): Promise<void> {
    await Promise.all(this.registrations.map((registration) => registration.leave()));
  }

  stop(): void {
    this.server.forceShutdown();
  }
}
