import { Controller, Get, Header, Inject } from '@nestjs/common';
import { scrapeMember } from '../metrics/scrape-member.js';
import { COORDINATOR, type Coordinator } from '../server/coordinator.js';

/** `/metrics`, for Prometheus. */
@Controller('metrics')
export class MetricsController {
  constructor(@Inject(COORDINATOR) private readonly coordinator: Coordinator) {}

  @Get()
  @Header('Content-Type', 'text/plain; version=0.0.4; charset=utf-8')
  scrape(): Promise<string> {
    return scrapeMember(this.coordinator);
  }
}
