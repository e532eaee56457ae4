/** The demo is a set of programs, not a library. Run it with `node apps/demo/dist/main.js`. */
export type { PriceList } from './pricing/pricing.js';
export type { ProductList } from './catalog/catalog.js';
export type { VisitList } from './visits/visits.js';
export { type Order, type OrderList, type OrderReceipt, PLACE_ORDER } from './orders/orders.js';
