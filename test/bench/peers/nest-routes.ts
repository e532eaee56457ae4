/** The bare server's registrations and heartbeats as a NestJS application on Fastify: what the platform's stack takes before it does anything. */
import 'reflect-metadata';
import type { Server } from 'node:http';
import { Body, Controller, Module, Param, Post, Put } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';

interface Leases {
  register(service: string, body: object): Promise<object>;
  renew(service: string, id: string): object;
}

/** @returns a server that does not listen yet */
export async function createNestServer(leases: Leases): Promise<Server> {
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

  @Module({ controllers: [LeasesController] })
  class LeasesModule {}

  const adapter = new FastifyAdapter({ skipMiddie: true });
  await (await NestFactory.create(LeasesModule, adapter, { logger: false })).init();
  await adapter.getInstance().ready();
  return adapter.getInstance().server;
}
