import { Module } from '@nestjs/common';
import { apiControllers } from '../../transport/api-controller.js';
import { RegistryModule } from '../registry/registry.module.js';
import { STOPS, StopsService } from './stops.service.js';

/** Asks the registry, failover and sharding whether an instance may stop. */
@Module({ imports: [RegistryModule], controllers: apiControllers(STOPS, StopsService), providers: [StopsService] })
export class StopsModule {}
