/** The bare server's HTTP routes as a NestJS application on Fastify: what the platform's stack takes before it does anything. */
import 'reflect-metadata';
import type { Server, ServerResponse } from 'node:http';
import { Body, Controller, Get, Module, Param, Post, Put, Query, Res } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyReply } from 'fastify';

interface Leases {
  register(service: string, body: object): Promise<object>;
  renew(service: string, id: string): object;
}

interface Releases {
  publish(body: string, response: ServerResponse): void;
  poll(index: string | undefined, response: ServerResponse): void;
  watch(response: ServerResponse): void;
}

/** @returns a server that does not listen yet */
export async function createNestServer(leases: Leases, releases: Releases): Promise<Server> {
  @Controller('v1/registry/services/:service/instances')
  class LeasesController {
    @Post()
    register(@Param('service') service: string, @Body() body: object): Promise<object> {
      return leases.register(service, body);
    }

    @Put(':id/heartbeat')
    heartbeat(@Param('service') service: string, @Param('id') id: string): object {
      return leases.renew(service, id);
    }
  }

  @Controller('v1/config/namespaces/:namespace/applications/:application')
  class ReleasesController {
    @Post('releases')
    publish(@Body() body: object, @Res() reply: FastifyReply): void {
      releases.publish(JSON.stringify(body), reply.hijack().raw);
    }

    @Get('effective')
    poll(@Query('index') index: string | undefined, @Res() reply: FastifyReply): void {
      releases.poll(index, reply.hijack().raw);
    }

    @Get('watch')
    watch(@Res() reply: FastifyReply): void {
      releases.watch(reply.hijack().raw);
    }
  }

  @Module({ controllers: [LeasesController, ReleasesController] })
  class BareModule {}

  const adapter = new FastifyAdapter({ skipMiddie: true });
  await (await NestFactory.create(BareModule, adapter, { logger: false })).init();
  await adapter.getInstance().ready();
  return adapter.getInstance().server;
}
