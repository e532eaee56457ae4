/** A service that answers over HTTP, TCP and gRPC with its label, followed by what the service `NEXT` answers over the same transport. */
import 'reflect-metadata';
import { CorralModule, LiveConfigService, ServiceHttp } from '@corral/nest';
import { Controller, Get, Inject, InternalServerErrorException, Module, Param } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type ClientGrpc, type ClientProxy, GrpcMethod, MessagePattern, Transport } from '@nestjs/microservices';
import { lastValueFrom, type Observable } from 'rxjs';

const { GRPC_PORT, LABEL, NEXT, PROTO, SERVICE, TCP_PORT } = process.env;
const grpc = { package: 'hops', protoPath: PROTO! };

interface Hops {
  trace(request: object): Observable<{ text: string }>;
}

@Controller()
class Hop {
  constructor(
    @Inject(ServiceHttp) private readonly http: ServiceHttp,
    @Inject(LiveConfigService) private readonly config: LiveConfigService,
    @Inject('tcp') private readonly tcp: ClientProxy,
    @Inject('grpc') private readonly grpcClient: ClientGrpc,
  ) {}

  onModuleInit(): void {
    if (LABEL!.endsWith('@broken')) throw new Error('no database');
  }

  @Get('trace/:transport')
  overHttp(@Param('transport') transport: string): Promise<string> {
    return this.#trace(transport).catch((error: unknown) => {
      throw new InternalServerErrorException(String(error));
    });
  }

  @MessagePattern('trace', Transport.TCP)
  overTcp(): Promise<string> {
    return this.#trace('tcp');
  }

  @GrpcMethod('Hops', 'Trace')
  async overGrpc(): Promise<{ text: string }> {
    return { text: await this.#trace('grpc') };
  }

  async #trace(transport: string): Promise<string> {
    const label = `${LABEL}${this.config.get<string>('mark') ?? ''}`;
    return NEXT === undefined ? label : `${label} ${await this.#next(transport)}`;
  }

  async #next(transport: string): Promise<string> {
    if (transport === 'tcp') return lastValueFrom(this.tcp.send<string>('trace', {}));
    if (transport === 'grpc') return (await lastValueFrom(this.grpcClient.getService<Hops>('Hops').trace({}))).text;
    return (await this.http.fetch(`http://${NEXT}/trace/http`)).text();
  }
}

const service = NEXT ?? SERVICE!;

@Module({
  imports: [
    CorralModule.forRoot(`shop/${SERVICE}`),
    CorralModule.forClients([
      { provide: 'tcp', service },
      { provide: 'grpc', service, grpc },
    ]),
  ],
  controllers: [Hop],
})
class HopModule {}

const app = await NestFactory.create(HopModule);
app.enableShutdownHooks();
app.connectMicroservice({ transport: Transport.TCP, options: { host: '127.0.0.1', port: Number(TCP_PORT) } });
app.connectMicroservice({ transport: Transport.GRPC, options: { ...grpc, url: `127.0.0.1:${GRPC_PORT}` } });
await app.startAllMicroservices();
await app.listen(0, '127.0.0.1');
