import { CorralHealthIndicator, CorralModule } from '@corral/nest';
import {
  BadRequestException,
  Body,
  Controller,
  Get,
  Inject,
  Module,
  Param,
  Post,
  Query,
  ServiceUnavailableException,
} from '@nestjs/common';
import { ClientProxy } from '@nestjs/microservices';
import { randomUUID } from 'node:crypto';
import { firstValueFrom, retry, timeout } from 'rxjs';
import { LIST_PRODUCTS, type ProductList } from '../catalog/catalog.js';
import { LIST_ORDERS, type Order, type OrderList, type OrderReceipt, PLACE_ORDER } from '../orders/orders.js';
import { PRICE, type PriceList, type PriceRequest } from '../pricing/pricing.js';
import { corralOptions, NAMESPACE } from '../settings.js';
import { VISIT, type Visit, type VisitList, VISITS } from '../visits/visits.js';

const CATALOG = Symbol('catalog');
const PRICING = Symbol('pricing');
const ORDERS = Symbol('orders');
const VISITORS = Symbol('visits');

/** How long a customer waits while another instance of orders takes over. */
const TAKEOVER_MS_MAX = 15_000;

/** What a customer sees. */
@Controller()
class StorefrontController {
  constructor(
    // Ordinary Nest clients; which instance a message goes to is decided for every message, by the registry.
    @Inject(CATALOG) private readonly catalog: ClientProxy,
    @Inject(PRICING) private readonly pricing: ClientProxy,
    // Follows the active of a pair.
    @Inject(ORDERS) private readonly orders: ClientProxy,
    // Sends each message to the instance that has its customer.
    @Inject(VISITORS) private readonly visitors: ClientProxy,
    private readonly corral: CorralHealthIndicator,
  ) {}

  @Get('products')
  async products() {
    const { products, servedBy } = await firstValueFrom(this.catalog.send<ProductList>(LIST_PRODUCTS, {}));
    const request: PriceRequest = Object.fromEntries(products.map(({ sku, listPriceCents }) => [sku, listPriceCents]));
    const { prices, ...why } = await firstValueFrom(this.pricing.send<PriceList>(PRICE, request));
    return {
      products: products.map(({ sku, name }) => ({ sku, name, priceCents: prices[sku] })),
      catalog: { servedBy },
      pricing: why,
    };
  }

  /** Asks again until an instance has taken the order. By its id, orders knows it again when only the answer was lost. */
  @Post('orders')
  async order(@Body() body?: { readonly sku?: unknown }): Promise<OrderReceipt> {
    const list = this.catalog.send<ProductList>(LIST_PRODUCTS, {}).pipe(retry({ count: 20, delay: 100 }));
    const { products } = await firstValueFrom(list);
    const product = products.find(({ sku }) => sku === body?.sku);
    if (product === undefined) {
      throw new BadRequestException(`sku: must be one of ${products.map(({ sku }) => sku).join(', ')}`);
    }
    const order: Order = { id: randomUUID(), sku: product.sku };
    return this.#ask<OrderReceipt>(PLACE_ORDER, order);
  }

  @Get('orders')
  list(): Promise<OrderList> {
    return this.#ask<OrderList>(LIST_ORDERS, {});
  }

  async #ask<T>(message: string, data: object): Promise<T> {
    const answer = this.orders.send<T>(message, data).pipe(retry({ delay: 100 }), timeout(TAKEOVER_MS_MAX));
    try {
      return await firstValueFrom(answer);
    } catch (cause) {
      throw new ServiceUnavailableException('no instance of orders is active', { cause });
    }
  }

  /** What a customer has looked at; with `?sku=hat` also that. While the customer's shard moves, this waits. */
  @Get('visits/:customer')
  visit(@Param('customer') customer: string, @Query('sku') sku?: string): Promise<VisitList> {
    const visit: Visit = { customer, sku };
    return firstValueFrom(this.visitors.send<VisitList>(VISIT, visit).pipe(retry({ count: 20, delay: 100 })));
  }

  @Get('health')
  health() {
    return this.corral.check();
  }
}

/** A service that uses others, wherever they are. */
@Module({
  imports: [
    CorralModule.forRoot(`${NAMESPACE}/storefront`, { ...corralOptions(), registerService: { version: '1.0' } }),
    CorralModule.forClients([
      { provide: CATALOG, service: 'catalog', strategy: 'round-robin', timeoutMs: 2000 },
      { provide: PRICING, service: 'pricing', strategy: 'round-robin', timeoutMs: 2000 },
    ]),
    CorralModule.forClients([
      { provide: VISITORS, service: VISITS, route: ({ customer }: Visit) => customer, timeoutMs: TAKEOVER_MS_MAX },
    ]),
    CorralModule.forActive([{ provide: ORDERS, group: 'orders', timeoutMs: 2000 }]),
  ],
  controllers: [StorefrontController],
})
export class StorefrontModule {}
