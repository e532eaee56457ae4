import { Module } from '@nestjs/common';
import { RegistryModule } from '../../features/registry/registry.module.js';
import { PrometheusController } from './prometheus.controller.js';
import { PrometheusService } from './prometheus.service.js';

/** `/metrics`, and the registry as scrape targets. */
@Module({
  imports: [RegistryModule],
  controllers: [PrometheusController],
  providers: [PrometheusService],
})
export class PrometheusModule {}
