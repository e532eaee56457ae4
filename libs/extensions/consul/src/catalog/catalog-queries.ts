/** These pure functions compute the answer of each catalog and health endpoint from the rows that its caller may read. */
import { type Filter, parseFilter } from './filter.js';
import { catalogRow, type CheckRow, compare, type HealthRow, type NodeRow, SAMPLE_ROW } from './rows.js';

export interface CatalogRequest {
  /** The last part of the path, such as the name of a service or a node. */
  readonly name: string;
  readonly tags: readonly string[];
  readonly isPassingOnly: boolean;
  readonly filter: string;
}

export interface CatalogQuery {
  /** Whether the path names a service. The query then gets only the rows of that service. */
  readonly isOfService?: true;
  /** @throws ProblemError for an invalid filter */
  readonly select: (rows: readonly HealthRow[], request: CatalogRequest) => unknown;
  /**
   * Returns the rows whose changes move the query's index. As in Consul, they are taken before any tag or filter is applied, and may be
   * more than the answer shows. Spring Boot Admin, for example, looks for new instances only when the index of the names has moved.
   */
  readonly watched: (rows: readonly HealthRow[], name: string) => readonly object[];
}

const serviceFilter = (text: string): Filter => parseFilter(text, SAMPLE_ROW.Service);
const catalogFilter = (text: string): Filter => parseFilter(text, catalogRow(SAMPLE_ROW));
export const checkFilter = (text: string): Filter => parseFilter(text, SAMPLE_ROW.Checks[0]!);

const isSame = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
const tagged = (rows: readonly HealthRow[], tags: readonly string[]): HealthRow[] =>
  rows.filter(({ Service }) => tags.every((wanted) => Service.Tags.some((tag) => isSame(tag, wanted))));
const onNode = (rows: readonly HealthRow[], name: string): HealthRow[] =>
  rows.filter(({ Node }) => isSame(Node.Node, name) || Node.ID === name);
const byId = (a: CheckRow, b: CheckRow): number => compare(a.Node, b.Node) || compare(a.CheckID, b.CheckID);
const serviceChecksOf = (rows: readonly HealthRow[]): CheckRow[] => rows.flatMap(({ Checks }) => Checks.slice(1));
const checksOf = (rows: readonly HealthRow[]): CheckRow[] =>
  [...nodeRowsOf(rows).map(({ Checks }) => Checks[0]!), ...serviceChecksOf(rows)].sort(byId);
const checksInState = (rows: readonly HealthRow[], state: string): CheckRow[] =>
  checksOf(rows).filter(({ Status }) => state === 'any' || Status === state);
const nodesOf = (rows: readonly HealthRow[]): NodeRow[] => nodeRowsOf(rows).map(({ Node }) => Node);
const registrationsOf = (rows: readonly HealthRow[]): object[] => rows.flatMap(({ Node, Service }) => [Node, Service]);

/** Returns one row for each node. The instances of a node can have different addresses, so it is alive if any of them is reachable. */
export function nodeRowsOf(rows: readonly HealthRow[]): HealthRow[] {
  const byNode = new Map<string, HealthRow>();
  for (const row of rows) {
    const known = byNode.get(row.Node.Node);
    const isBetter = known?.Checks[0]!.Status === 'critical' && row.Checks[0]!.Status !== 'critical';
    if (known === undefined || isBetter) byNode.set(row.Node.Node, row);
  }
  return [...byNode.values()];
}

function tagsByService(rows: readonly HealthRow[], { filter }: CatalogRequest): object {
  const matches = catalogFilter(filter);
  const services = new Map<string, Set<string>>();
  for (const { Service } of filter === '' ? rows : rows.filter((row) => matches(catalogRow(row)))) {
    const tags = services.get(Service.Service) ?? new Set();
    for (const tag of Service.Tags) tags.add(tag);
    services.set(Service.Service, tags);
  }
  return Object.fromEntries([...services.keys()].sort().map((name) => [name, [...services.get(name)!].sort()]));
}

function nodeServices(rows: readonly HealthRow[], { filter, name }: CatalogRequest) {
  const own = onNode(rows, name);
  return { Node: own[0]?.Node ?? null, Services: own.map(({ Service }) => Service).filter(serviceFilter(filter)) };
}

/** The queries, keyed by their paths below `/v1/`. */
export const CATALOG_QUERIES: Readonly<Record<string, CatalogQuery>> = {
  'health/service/': {
    isOfService: true,
    select: (rows, { filter, isPassingOnly, tags }) =>
      tagged(rows, tags)
        .filter(({ Checks }) => !isPassingOnly || Checks.every(({ Status }) => Status === 'passing'))
        .filter(parseFilter(filter, SAMPLE_ROW)),
    watched: (rows) => rows,
  },
  'health/checks/': {
    isOfService: true,
    select: (rows, { filter }) => serviceChecksOf(rows).sort(byId).filter(checkFilter(filter)),
    watched: serviceChecksOf,
  },
  'health/state/': {
    select: (rows, { filter, name }) => checksInState(rows, name).filter(checkFilter(filter)),
    watched: checksInState,
  },
  'health/node/': {
    select: (rows, { filter, name }) => checksOf(onNode(rows, name)).filter(checkFilter(filter)),
    watched: (rows, name) => checksOf(onNode(rows, name)),
  },
  'catalog/services': { select: tagsByService, watched: registrationsOf },
  'catalog/service/': {
    isOfService: true,
    select: (rows, { filter, tags }) => tagged(rows, tags).map(catalogRow).filter(catalogFilter(filter)),
    watched: registrationsOf,
  },
  'catalog/nodes': {
    select: (rows, { filter }) => nodesOf(rows).filter(parseFilter(filter, SAMPLE_ROW.Node)),
    watched: nodesOf,
  },
  'catalog/node-services/': { select: nodeServices, watched: (rows, name) => registrationsOf(onNode(rows, name)) },
  'catalog/node/': {
    select: (rows, request) => {
      const { Node, Services } = nodeServices(rows, request);
      return Node && { Node, Services: Object.fromEntries(Services.map((service) => [service.ID, service])) };
    },
    watched: (rows, name) => registrationsOf(onNode(rows, name)),
  },
};
