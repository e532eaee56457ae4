import { Module } from '@nestjs/common';
import { RegistryModule } from '../../features/registry/registry.module.js';
import { apiControllers } from '../../transport/api-controller.js';
import { PrometheusController } from './prometheus.controller.js';
import { PROMETHEUS, PrometheusService } from './prometheus.service.js';

/** `/metrics`, and the registry as scrape targets. */
@Module({
  imports: [RegistryModule],
  controllers: [PrometheusController, ...apiControllers(PROMETHEUS, PrometheusService)],
  providers: [PrometheusService],
})
export class PrometheusModule {}
