/** Every intended difference from Consul 1.14.11 in what both serve. Each rule is applied to the replies of both servers. */
import type { ConsulRequest } from './requests.js';

export interface Reply {
  status: number;
  headers: Record<string, string>;
  body: unknown;
}

type Row = Record<string, unknown>;
type Rule = (reply: Reply, request: ConsulRequest) => void;

function walk(value: unknown, visit: (row: Row) => void): void {
  if (typeof value !== 'object' || value === null) return;
  visit(value as Row);
  for (const inner of Object.values(value)) walk(inner, visit);
}

const eachRow =
  (visit: (row: Row) => void): Rule =>
  ({ body }) =>
    walk(body, visit);

function drop(row: Row, ...fields: string[]): void {
  for (const field of fields) Reflect.deleteProperty(row, field);
}

/** Replaces the values of fields with their types, so that each field must still be there and have the same type. */
function blank(row: Row, ...fields: string[]): void {
  for (const field of fields) if (field in row) row[field] = typeof row[field];
}

export const DIFFERENCES: Readonly<Record<string, Rule>> = {
  'an invalid filter or datacenter, or a check of an unknown service, is an error of the caller, not a 500': (
    reply,
    { path },
  ) => {
    if (reply.status === 500 && /filter=|dc=other/.test(path)) reply.status = 400;
    if (reply.status === 500 && path === 'agent/check/register') reply.status = 404;
  },
  'errors have their own words, and no index': (reply) => {
    if (reply.status < 400 || reply.body === '') return;
    reply.body = 'an error';
    reply.headers = { 'content-type': reply.headers['content-type']! };
  },
  'indexes have other values; watches.spec.ts compares when they move': (reply) => {
    blank(reply.headers, 'x-consul-index');
    walk(reply.body, (row) => blank(row, 'CreateIndex', 'ModifyIndex'));
  },
  "headers about Consul's ACLs, backends and caches are absent": ({ headers }) =>
    drop(headers, 'x-consul-default-acl-policy', 'x-consul-effective-consistency', 'x-consul-query-backend', 'vary'),
  'hashes have other values': (reply) => {
    blank(reply.headers, 'x-consul-contenthash');
    walk(reply.body, (row) => blank(row, 'ContentHash'));
  },
  'there is no service "consul"': eachRow((row) => {
    drop(row, 'consul');
    if (Array.isArray(row['Services']))
      row['Services'] = (row['Services'] as Row[]).filter(({ ID }) => ID !== 'consul');
  }),
  'a service without metadata or port has {} and 0': eachRow((row) => {
    if ('Weights' in row) Object.assign(row, { Meta: row['Meta'] ?? {}, Port: row['Port'] ?? 0 });
  }),
  'checks show no interval or timeout': eachRow((row) => blank(row, 'Interval', 'Timeout')),
  "a check has its service's present tags, where Consul may keep earlier ones": eachRow((row) => {
    if ('CheckID' in row) blank(row, 'ServiceTags');
  }),
  'the tags of all services are sorted, where Consul has no order': ({ body }, { path }) => {
    if (path.startsWith('catalog/services')) walk(body, (tags) => Array.isArray(tags) && tags.sort());
  },
  "an empty service address is filled in with the caller's": eachRow((row) => {
    for (const prefix of ['', 'Service']) {
      if (row[`${prefix}Address`] !== '') continue;
      const tagged = { Address: '127.0.0.1', Port: row[`${prefix}Port`] };
      row[`${prefix}Address`] = tagged.Address;
      row[`${prefix}TaggedAddresses`] = {
        lan_ipv4: tagged,
        wan_ipv4: tagged,
        ...(row[`${prefix}TaggedAddresses`] as Row),
      };
    }
  }),
  'a node has a derived id, the address of an instance, and no metadata': eachRow((row) => {
    if ('Node' in row && 'Datacenter' in row) blank(row, 'ID', 'Address', 'TaggedAddresses', 'Meta', 'NodeMeta');
  }),
  'only a problem has an output': eachRow((row) => {
    if (row['Status'] === 'passing') blank(row, 'Output');
  }),
};
