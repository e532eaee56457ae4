/** The messages of orders: the only file of it that other services import. */

/** The message that places an order. Sending it again with the same id does not place a second order. */
export const PLACE_ORDER = 'orders.place';

/** The message that asks for all orders. */
export const LIST_ORDERS = 'orders.list';

/** What a customer has bought. */
export interface Order {
  /** The id of the order, which the storefront chooses. */
  readonly id: string;
  readonly sku: string;
}

/** Which instance has taken an order. */
export interface OrderReceipt {
  readonly id: string;
  readonly servedBy: string;
}

/** All orders, in the order in which they were placed. */
export interface OrderList {
  readonly orders: readonly Order[];
  readonly servedBy: string;
}
