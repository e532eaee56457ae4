import { pathFault } from '@corral/model';
import { kindOf, shownValue } from '@corral/primitives';
import { INCARNATION_RULE, isIncarnation } from '@corral/recipes/internal';
import { isIP } from 'node:net';
import { flag, given, number, oneOf, optional, record, text, whole } from '../check-value.js';
import { DEFAULT_CHECK } from '../checks/check-results.js';
import { InvalidInstanceError } from '../errors.js';
import { checkDrain } from './instance-drain.js';
import type { HealthCheckSpec, InstanceSpec, InstanceStatus, NamedCheckSpec, UriSpec } from './instance.js';
import { limits } from './limits.js';
import { checkPortName, checkPorts } from './named-ports.js';

/*
 * What comes from outside is checked once, here, and what does not belong to it is dropped. Names and ids become parts of znode paths:
 * no slash, no control character (NUL among them), and neither `.` nor `..`.
 */

const STATUSES: readonly InstanceStatus[] = ['UP', 'DOWN', 'DRAINING'];

/** Checks the name of a service. @throws InvalidInstanceError */
export function checkServiceName(name: unknown): string {
  return pathPart('service', name);
}

/** Tells whether a name is a valid service name. Other programs may have created znodes with invalid names. */
export function isServiceName(name: string): boolean {
  try {
    checkServiceName(name);
    return true;
  } catch {
    return false;
  }
}

/** Checks the id of an instance. @throws InvalidInstanceError */
export function checkInstanceId(id: unknown): string {
  return pathPart('id', id);
}

/** Validates the fields with which an instance registers. @throws InvalidInstanceError that names the field */
export function checkInstanceSpec(spec: InstanceSpec): InstanceSpec {
  record('instance', spec);
  // Absent fields stay as `undefined`, because objects of a single shape are copied several times as fast.
  const checked: InstanceSpec = {
    service: checkServiceName(spec.service),
    id: optional(spec.id, checkInstanceId),
    incarnation: optional(spec.incarnation, incarnation),
    address: checkAddress(spec.address),
    host: optional(spec.host, (value) => text('host', value)),
    hostAddresses: optional(spec.hostAddresses, hostAddresses),
    port: optional(spec.port, (value) => port('port', value)),
    sslPort: optional(spec.sslPort, (value) => port('sslPort', value)),
    ports: optional(spec.ports, checkPorts),
    metadata: optional(spec.metadata, checkMetadata),
    tags: optional(spec.tags, checkTags),
    zone: optional(spec.zone, (value) => text('zone', value)),
    weight: optional(spec.weight, (value) => number('weight', value, 0, limits.weightMax)),
    version: optional(spec.version, (value) => text('version', value)),
    status: optional(spec.status, status),
    drain: optional(spec.drain, checkDrain),
    check: optional(spec.check, (value) => activeCheck('check', value, spec)),
    checks: optional(spec.checks, (value) => namedChecks(value, spec)),
    uriSpec: optional(spec.uriSpec, uriSpec),
  };
  const sizeBytes = Buffer.byteLength(JSON.stringify(checked));
  if (sizeBytes <= limits.instanceBytesMax) return checked;
  const most = `at most ${limits.instanceBytesMax} are allowed`;
  throw new InvalidInstanceError('instance', `has ${sizeBytes} bytes as JSON; ${most}`);
}

/** Checks how long an instance is shown as draining. @throws InvalidInstanceError */
export function checkGrace(graceMs: unknown): void {
  whole('graceMs', graceMs, 0, limits.drainGraceMsMax);
}

function pathPart(field: string, value: unknown): string {
  const name = text(field, value);
  if (name === '.' || name === '..' || name.includes('/')) {
    throw new InvalidInstanceError(field, `must be a name without slashes, not ${JSON.stringify(name)}`);
  }
  // A valid text may still have characters that ZooKeeper refuses in a path: those beyond the basic plane, such as emoji.
  if (pathFault(`/${name}`) !== undefined) {
    throw new InvalidInstanceError(field, 'has a character that the name of a znode cannot hold');
  }
  return name;
}

function incarnation(value: unknown): string {
  if (isIncarnation(value)) return value;
  throw new InvalidInstanceError('incarnation', `${INCARNATION_RULE}, not ${shownValue(value)}`);
}

function port(field: string, value: unknown): number {
  return whole(field, value, 1, 65_535);
}

function status(value: unknown): InstanceStatus {
  return oneOf('status', value, STATUSES);
}

function hostAddresses(value: unknown): string[] {
  if (!Array.isArray(value) || value.length > limits.hostAddressesMax) {
    throw new InvalidInstanceError('hostAddresses', `must be a list of at most ${limits.hostAddressesMax} addresses`);
  }
  return Array.from(value, (each, index) => text(`hostAddresses.${index}`, each));
}

/** A tag may not contain a comma, because queries and Prometheus labels join tags with commas. */
export const TAG_RULE = `must be a string of 1 to ${limits.textLengthMax} characters, without commas or control characters`;

export function isTag(value: unknown): value is string {
  return typeof value === 'string' && value.length <= limits.textLengthMax && /^[^,\p{Cc}\p{Cs}]+$/u.test(value);
}

/** The tags without duplicates. @throws InvalidInstanceError */
export function checkTags(value: unknown, field = 'tags'): string[] {
  if (!Array.isArray(value)) throw new InvalidInstanceError(field, `must be a list of strings, not ${kindOf(value)}`);
  if (value.length > limits.tagsMax) {
    throw new InvalidInstanceError(field, `has ${value.length} entries; at most ${limits.tagsMax} are allowed`);
  }
  const index = value.findIndex((tag) => !isTag(tag));
  if (index >= 0) throw new InvalidInstanceError(`${field}.${index}`, `${TAG_RULE}, not ${shownValue(value[index])}`);
  return [...new Set(value as string[])];
}

/** @throws InvalidInstanceError */
export function checkMetadata(value: unknown, name = 'metadata'): Record<string, string> {
  const entries = Object.entries(record(name, value));
  if (entries.length > limits.metadataEntriesMax) {
    throw new InvalidInstanceError(
      name,
      `has ${entries.length} entries; at most ${limits.metadataEntriesMax} are allowed`,
    );
  }
  const checked: [string, string][] = [];
  for (const [key, entry] of entries) {
    const field = `${name}.${key.slice(0, limits.metadataKeyLengthMax)}`;
    if (key === '' || key.length > limits.metadataKeyLengthMax) {
      throw new InvalidInstanceError(field, `the key must have 1 to ${limits.metadataKeyLengthMax} characters`);
    }
    if (typeof entry !== 'string') throw new InvalidInstanceError(field, `must be a string, not ${kindOf(entry)}`);
    if (entry.length > limits.metadataValueLengthMax) {
      throw new InvalidInstanceError(field, `must have at most ${limits.metadataValueLengthMax} characters`);
    }
    checked.push([key, entry]);
  }
  return Object.fromEntries(checked);
}

function namedChecks(value: unknown, instance: InstanceSpec): NamedCheckSpec[] {
  if (!Array.isArray(value) || value.length > limits.checksMax) {
    throw new InvalidInstanceError('checks', `must be a list of at most ${limits.checksMax} checks`);
  }
  const names = new Set(instance.check === undefined ? [] : [DEFAULT_CHECK]);
  return Array.from(value, (each: unknown, index) => {
    const field = `checks.${index}`;
    const spec = record(field, each);
    const name = pathPart(`${field}.name`, spec['name']);
    if (names.has(name))
      throw new InvalidInstanceError(`${field}.name`, `must be unique, but another check is named ${name}`);
    names.add(name);
    const isTtl = spec['kind'] === 'ttl';
    const foreign = Object.keys(spec).find(
      (key) => spec[key] !== undefined && key !== 'name' && key !== 'kind' && (key === 'ttlMs') !== isTtl,
    );
    if (foreign !== undefined) {
      throw new InvalidInstanceError(`${field}.${foreign}`, `is ${isTtl ? 'not' : 'only'} for checks of kind ttl`);
    }
    if (!isTtl) return { name, ...activeCheck(field, spec, instance, 'http, tcp, grpc, ttl') };
    const ttl = given('ttlMs', spec['ttlMs'], (ms) =>
      whole(`${field}.ttlMs`, ms, limits.checkTtlMsMin, limits.checkTtlMsMax),
    );
    return { name, kind: 'ttl', ...ttl };
  });
}

function activeCheck(
  field: string,
  value: unknown,
  instance: InstanceSpec,
  kinds = 'http, tcp, grpc',
): HealthCheckSpec {
  const spec = record(field, value);
  const timing = {
    ...given('intervalMs', spec['intervalMs'], (each) =>
      whole(`${field}.intervalMs`, each, limits.checkIntervalMsMin, limits.checkIntervalMsMax),
    ),
    ...given('timeoutMs', spec['timeoutMs'], (each) =>
      whole(`${field}.timeoutMs`, each, limits.checkTimeoutMsMin, limits.checkTimeoutMsMax),
    ),
    ...given('rise', spec['rise'], (each) => whole(`${field}.rise`, each, 1, limits.checksInARowMax)),
    ...given('fall', spec['fall'], (each) => whole(`${field}.fall`, each, 1, limits.checksInARowMax)),
    ...given('warnAfter', spec['warnAfter'], (each) => whole(`${field}.warnAfter`, each, 1, limits.checksInARowMax)),
    ...given('port', spec['port'], (each) => port(`${field}.port`, each)),
    ...given('portName', spec['portName'], (each) => checkPortName(`${field}.portName`, each)),
  };
  if (timing.port !== undefined && timing.portName !== undefined) {
    throw new InvalidInstanceError(`${field}.portName`, 'cannot be combined with port');
  }
  const tls = {
    ...given('tls', spec['tls'], (each) => flag(`${field}.tls`, each)),
    ...given('tlsServerName', spec['tlsServerName'], (each) => text(`${field}.tlsServerName`, each)),
  };
  if (
    (spec['port'] ?? spec['portName'] ?? (tls.tls === true ? instance.sslPort : undefined) ?? instance.port) ===
    undefined
  ) {
    throw new InvalidInstanceError(`${field}.port`, 'must be given, because the instance has no port');
  }
  switch (spec['kind']) {
    case 'tcp':
      return { kind: 'tcp', ...timing };
    case 'http':
      return {
        kind: 'http',
        ...timing,
        ...tls,
        ...given('path', spec['path'], (each) => urlPath(`${field}.path`, each)),
        ...given('method', spec['method'], (each) => oneOf(`${field}.method`, each, CHECK_METHODS)),
        ...given('headers', spec['headers'], (each) => checkHeaders(`${field}.headers`, each)),
        ...given('followsRedirects', spec['followsRedirects'], (each) => flag(`${field}.followsRedirects`, each)),
        ...given('statuses', spec['statuses'], (each) => statuses(`${field}.statuses`, each)),
        ...given('warningStatuses', spec['warningStatuses'], (each) => statuses(`${field}.warningStatuses`, each)),
      };
    case 'grpc':
      return {
        kind: 'grpc',
        ...timing,
        ...tls,
        ...given('serviceName', spec['serviceName'], (each) => text(`${field}.serviceName`, each)),
      };
    default:
      throw new InvalidInstanceError(`${field}.kind`, `must be one of ${kinds}, not ${shownValue(spec['kind'])}`);
  }
}

function urlPath(field: string, value: unknown): string {
  const path = text(field, value);
  if (/^\/[^\s]*$/u.test(path)) return path;
  throw new InvalidInstanceError(field, `must begin with a slash and hold no blank, not ${JSON.stringify(path)}`);
}

function statuses(field: string, value: unknown): number[] {
  if (!Array.isArray(value) || value.length === 0 || value.length > limits.checksInARowMax) {
    throw new InvalidInstanceError(field, `must be a list of 1 to ${limits.checksInARowMax} HTTP statuses`);
  }
  return value.map((each, i) => whole(`${field}.${i}`, each, 100, 599));
}

function uriSpec(value: unknown): UriSpec {
  const parts = record('uriSpec', value)['parts'];
  if (!Array.isArray(parts) || parts.length > limits.uriPartsMax) {
    throw new InvalidInstanceError('uriSpec.parts', `must be a list of at most ${limits.uriPartsMax} parts`);
  }
  return {
    parts: parts.map((each: unknown, i) => {
      const part = record(`uriSpec.parts.${i}`, each);
      return {
        value: text(`uriSpec.parts.${i}.value`, part['value']),
        variable: flag(`uriSpec.parts.${i}.variable`, part['variable']),
      };
    }),
  };
}

/** What an address must be, as errors say it. */
export const ADDRESS_RULE = 'must be a host name or an IP address, without scheme, port or path';

/** Letters of any script, because resolvers translate them; underscores, because Docker Compose names hosts so. */
const LABEL = /^[\p{L}\p{M}\p{N}_](?:[\p{L}\p{M}\p{N}_-]{0,61}[\p{L}\p{M}\p{N}_])?$/u;

/** A name that ends in a number is read as an IPv4 address: 127.0.0.256 is neither. */
const NUMBER = /^(?:\d+|0x[\da-f]*)$/iu;

/** 0.0.0.0 and ::, however they are written. */
const WILDCARD = /^(?:::ffff:)?[0:.]+$/iu;

/** Whether consumers can connect to the text: an IPv4 or IPv6 address, or a host name. */
export function isAddress(value: string): boolean {
  if (isIP(value) !== 0) return true;
  const labels = value.replace(/\.$/u, '').split('.');
  return labels.every((label) => LABEL.test(label)) && !NUMBER.test(labels.at(-1) ?? '');
}

/** Checks the address of an instance. @throws InvalidInstanceError */
export function checkAddress(value: unknown): string {
  if (value === undefined) throw new InvalidInstanceError('address', `is missing; it ${ADDRESS_RULE}`);
  const address = text('address', value);
  if (isIP(address) !== 0 && WILDCARD.test(address)) {
    const reason = 'where a server listens on all interfaces; give what clients connect to, such as a host name';
    throw new InvalidInstanceError('address', `${address} is not the address of a host, but ${reason}`);
  }
  if (isAddress(address)) return address;
  throw new InvalidInstanceError('address', `${ADDRESS_RULE}, not ${JSON.stringify(address)}`);
}

// These rules say what an HTTP check may send.

/** A service's writer chooses where platforms send checks, so the methods whose purpose is to change something are not offered. */
export const CHECK_METHODS = ['GET', 'HEAD', 'OPTIONS', 'POST'] as const;

/** A platform shows this text in place of each header's value, which may be a secret. */
export const HIDDEN_HEADER = '{hidden}';

const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]{1,128}$/;
const HEADER_VALUE = /^[\t\x20-\x7e]*$/;
/** With one of these headers, a server could read the request as more than a single one without a body. */
const FRAMING_HEADER = /^(?:content-length|expect|trailer|transfer-encoding|upgrade)$/i;

/** @throws InvalidInstanceError */
export function checkHeaders(field: string, value: unknown): Record<string, string> {
  const { checkHeaderLengthMax, checkHeadersMax } = limits;
  const entries = Object.entries(record(field, value));
  if (entries.length > checkHeadersMax)
    throw new InvalidInstanceError(field, `has ${entries.length} entries; at most ${checkHeadersMax} are allowed`);
  for (const [name, text] of entries) {
    if (!HEADER_NAME.test(name))
      throw new InvalidInstanceError(field, `has ${JSON.stringify(name.slice(0, 64))}, which is no name of a header`);
    if (FRAMING_HEADER.test(name))
      throw new InvalidInstanceError(
        `${field}.${name}`,
        'cannot be set, because a check is one request without a body',
      );
    if (text === HIDDEN_HEADER)
      throw new InvalidInstanceError(
        `${field}.${name}`,
        `is ${HIDDEN_HEADER}, which reads show in place of a value; send the real value`,
      );
    if (typeof text !== 'string' || text.length > checkHeaderLengthMax || !HEADER_VALUE.test(text)) {
      const rule = `must be a string of at most ${checkHeaderLengthMax} printable ASCII characters`;
      throw new InvalidInstanceError(`${field}.${name}`, rule);
    }
  }
  return Object.fromEntries(entries) as Record<string, string>;
}
