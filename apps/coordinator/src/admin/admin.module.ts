import { type DynamicModule, Module } from '@nestjs/common';
import { COORDINATOR, type Coordinator } from '../server/coordinator.js';
import { CommandsController, HealthController, MetricsController, OverviewController } from './admin.controllers.js';

/** The admin pages of a coordinator. */
@Module({ controllers: [OverviewController, CommandsController, HealthController, MetricsController] })
export class AdminModule {
  static forRoot(coordinator: Coordinator): DynamicModule {
    return { module: AdminModule, providers: [{ provide: COORDINATOR, useValue: coordinator }] };
  }
}
