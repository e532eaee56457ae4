import { CorralModule } from '@corral/nest';
import { Controller, Module } from '@nestjs/common';
import { MessagePattern, Payload } from '@nestjs/microservices';
import { corralOptions, NAMESPACE } from '../settings.js';
import type { LogPart, Reception } from './order-log.js';
import { ORDERS, OrdersCandidate } from './orders-candidate.js';
import { LIST_ORDERS, type Order, type OrderList, type OrderReceipt, PLACE_ORDER } from './orders.js';
import { REPLICATE } from './standby.js';

/** Knows what was bought. Of its instances the active answers; the others keep copies. */
@Controller()
class OrdersController {
  constructor(private readonly candidate: OrdersCandidate) {}

  get #servedBy(): string {
    return `${this.candidate.id} ${process.pid}`;
  }

  @MessagePattern(PLACE_ORDER)
  async place(@Payload() order: Order): Promise<OrderReceipt> {
    await this.candidate.active.place(order);
    return { id: order.id, servedBy: this.#servedBy };
  }

  @MessagePattern(LIST_ORDERS)
  async list(): Promise<OrderList> {
    return { orders: await this.candidate.active.list(), servedBy: this.#servedBy };
  }

  @MessagePattern(REPLICATE)
  replicate(@Payload() part: LogPart): Reception {
    return this.candidate.copyOf(part.log).accept(part);
  }
}

/** A service with data: one instance takes the writes, the others have copies and take over. */
@Module({
  imports: [
    CorralModule.forRoot(`${NAMESPACE}/${ORDERS}`, { ...corralOptions(), registerService: { version: '1.0' } }),
  ],
  controllers: [OrdersController],
  providers: [OrdersCandidate],
})
export class OrdersModule {}
