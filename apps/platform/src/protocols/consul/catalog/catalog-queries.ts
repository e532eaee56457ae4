/** What each list of the catalog and health endpoints makes of the rows that its caller may read. Pure. */
import { type Filter, parseFilter } from './filter.js';
import { catalogRow, type CheckRow, compare, type HealthRow, SAMPLE_ROW } from './rows.js';

export interface CatalogRequest {
  /** The end of the path. */
  readonly name: string;
  readonly tags: readonly string[];
  readonly isPassingOnly: boolean;
  readonly filter: string;
}

export interface CatalogQuery {
  /** Whether the name is that of a service, whose rows are then the only ones. */
  readonly isOfService?: true;
  /** @throws ProblemError for an invalid filter */
  readonly select: (rows: readonly HealthRow[], request: CatalogRequest) => unknown;
}

const serviceFilter = (text: string): Filter => parseFilter(text, SAMPLE_ROW.Service);
const catalogFilter = (text: string): Filter => parseFilter(text, catalogRow(SAMPLE_ROW));
export const checkFilter = (text: string): Filter => parseFilter(text, SAMPLE_ROW.Checks[0]!);

const isSame = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
const tagged = (rows: readonly HealthRow[], tags: readonly string[]): HealthRow[] =>
  rows.filter(({ Service }) => tags.every((wanted) => Service.Tags.some((tag) => isSame(tag, wanted))));
const onNode = (rows: readonly HealthRow[], name: string): HealthRow[] =>
  rows.filter(({ Node }) => isSame(Node.Node, name) || Node.ID === name);
/** Rows are sorted by their node. */
const isFirstOfNode = ({ Node }: HealthRow, index: number, rows: readonly HealthRow[]): boolean =>
  rows[index - 1]?.Node.Node !== Node.Node;
const byId = (a: CheckRow, b: CheckRow): number => compare(a.Node, b.Node) || compare(a.CheckID, b.CheckID);
const checksOf = (rows: readonly HealthRow[]): CheckRow[] =>
  rows.flatMap((row, index) => row.Checks.slice(isFirstOfNode(row, index, rows) ? 0 : 1)).sort(byId);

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

/** By their paths below `/v1/`. */
export const CATALOG_QUERIES: Readonly<Record<string, CatalogQuery>> = {
  'health/service/': {
    isOfService: true,
    select: (rows, { filter, isPassingOnly, tags }) =>
      tagged(rows, tags)
        .filter(({ Checks }) => !isPassingOnly || Checks.every(({ Status }) => Status === 'passing'))
        .filter(parseFilter(filter, SAMPLE_ROW)),
  },
  'health/checks/': {
    isOfService: true,
    select: (rows, { filter }) =>
      rows
        .flatMap(({ Checks }) => Checks.slice(1))
        .sort(byId)
        .filter(checkFilter(filter)),
  },
  'health/state/': {
    select: (rows, { filter, name }) =>
      checksOf(rows)
        .filter(({ Status }) => name === 'any' || Status === name)
        .filter(checkFilter(filter)),
  },
  'health/node/': { select: (rows, { filter, name }) => checksOf(onNode(rows, name)).filter(checkFilter(filter)) },
  'catalog/services': { select: tagsByService },
  'catalog/service/': {
    isOfService: true,
    select: (rows, { filter, tags }) => tagged(rows, tags).map(catalogRow).filter(catalogFilter(filter)),
  },
  'catalog/nodes': {
    select: (rows, { filter }) =>
      rows
        .filter(isFirstOfNode)
        .map(({ Node }) => Node)
        .filter(parseFilter(filter, SAMPLE_ROW.Node)),
  },
  'catalog/node-services/': { select: nodeServices },
  'catalog/node/': {
    select: (rows, request) => {
      const { Node, Services } = nodeServices(rows, request);
      return Node && { Node, Services: Object.fromEntries(Services.map((service) => [service.ID, service])) };
    },
  },
};
