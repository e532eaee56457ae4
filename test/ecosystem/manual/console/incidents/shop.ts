/** Each service of the staged shop, with the services that it calls. */
export const SHOP: Readonly<Record<string, readonly string[]>> = {
  storefront: ['checkout', 'search'],
  checkout: ['billing', 'stock'],
  search: ['stock'],
  billing: [],
  stock: [],
};

export const HOSTS = ['web-1', 'web-2', 'web-3'];

export const callersOf = (service: string): string[] =>
  Object.keys(SHOP).filter((name) => SHOP[name]!.includes(service));
