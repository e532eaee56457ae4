import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { type Answer, jsonAnswer, NotServedError, textAnswer } from '../http/answer.js';
import type { ConsulCall } from '../http/consul-call.js';
import type { Route } from '../http/router.js';
import { isUint64, keyValueOf } from '../keys/key-table.js';
import { ConsulPlatform } from '../platform.js';
import { keyOfPath, pairJson } from './kv-request.js';
import { KvService } from './kv.service.js';
import {
  isWrite,
  type KeyOperation,
  type Outcome,
  READ_VERBS,
  type Verb,
  WRITE_VERBS,
} from './writes/key-operations.js';
import { KeyTransactions } from './writes/key-transactions.js';

/** Consul adds these fields and headers to a transaction that only reads. */
const READ_FIELDS =
  ',"Index":1,"LastContact":0,"KnownLeader":true,"ConsistencyLevel":"","NotModified":false,"Backend":0,"ResultsFilteredByACLs":false';
const READ_HEADERS = ['X-Consul-KnownLeader', 'true', 'X-Consul-LastContact', '0'];

/** Defines the routes that read and write keys. */
@Injectable()
export class KvRoutes {
  constructor(
    private readonly platform: ConsulPlatform,
    private readonly reads: KvService,
    private readonly transactions: KeyTransactions,
  ) {}

  routes(): Route[] {
    const path = '/v1/kv/';
    const write = { path, admission: 'writes', role: 'writer', bodyBytesMax: KV_BODY_BYTES_MAX } as const;
    return [
      { method: 'GET', path, admission: 'reads', role: 'reader', handle: (call) => this.reads.read(call) },
      { ...write, method: 'PUT', handle: (call) => this.#write(call, readPut(call.name, call.query, call.bytes)) },
      { ...write, method: 'DELETE', handle: (call) => this.#write(call, readDelete(call.name, call.query)) },
      { ...write, method: 'PUT', path: '/v1/txn', handle: (call) => this.#transact(call) },
    ];
  }

  async #write(call: ConsulCall, operation: KeyOperation): Promise<Answer> {
    this.reads.noteWrite(call);
    const { errors } = await this.transactions.run(call, [operation], false);
    return jsonAnswer(errors.length === 0);
  }

  async #transact(call: ConsulCall): Promise<void> {
    const operations = readTransaction(call.body);
    this.reads.noteWrite(call);
    const { errors, results } = await this.transactions.run(call, operations, true).catch((error: unknown): Outcome => {
      const { detail, kind, status } = this.platform.problemOf(error);
      if (status !== 409) throw error;
      // Clients read the body of this status as JSON, so they would lose a reason in plain text.
      call.problem = kind;
      return { results: [], changes: [], errors: [{ OpIndex: operations.findIndex(isWrite), What: detail }] };
    });
    const isRead = !operations.some(isWrite);
    const fields =
      errors.length === 0
        ? `"Results":[${results.map((pair) => `{"KV":${pairJson(pair)}}`).join(',')}],"Errors":null`
        : `"Results":null,"Errors":${JSON.stringify(errors)}`;
    const answer = textAnswer(
      `{${fields}${isRead ? READ_FIELDS : ''}}`,
      errors.length === 0 ? 200 : 409,
      'application/json',
    );
    call.send(answer, isRead ? [...READ_HEADERS] : []);
  }
}

// These pure functions read the requests that write keys. Each throws a `ProblemError` or a `NotServedError`.

/** These two limits are Consul's defaults. */
const KV_BODY_BYTES_MAX = 512 * 1024;
const OPERATIONS_MAX = 128;

const VERBS: readonly string[] = [...READ_VERBS, ...WRITE_VERBS];
const SESSION_VERBS: readonly unknown[] = ['lock', 'unlock', 'check-session'];
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

const noSessions = (): NotServedError =>
  new NotServedError('Corral does not serve this request: there are no sessions; use "corral lock" or "corral elect"');

function uint64Of(field: string, given: unknown): string {
  const text = typeof given === 'string' ? given.replace(/^0+(?=\d)/, '') : '';
  if (isUint64(text)) return text;
  throw invalidField(field, 'must be a whole number from 0 to 2^64 - 1');
}

function checkKey(key: string, verb: Verb): string {
  if (key === '' && verb !== 'delete-tree') throw invalidField('the key', 'is required');
  return key;
}

function readPut(path: string, query: URLSearchParams, body: Buffer): KeyOperation {
  if (query.has('acquire') || query.has('release')) throw noSessions();
  const verb = query.has('cas') ? 'cas' : 'set';
  return {
    verb,
    key: checkKey(keyOfPath(path), verb),
    value: keyValueOf(body),
    flags: uint64Of('flags', query.get('flags') ?? '0'),
    index: BigInt(uint64Of('cas', query.get('cas') ?? '0')),
  };
}

function readDelete(path: string, query: URLSearchParams): KeyOperation {
  if (query.has('recurse') && query.has('cas')) throw invalidField('cas', 'cannot be combined with recurse');
  const verb = query.has('recurse') ? 'delete-tree' : query.has('cas') ? 'delete-cas' : 'delete';
  const index = BigInt(uint64Of('cas', query.get('cas') ?? '0'));
  return { verb, key: checkKey(keyOfPath(path), verb), value: '', flags: '0', index };
}

function readTransaction(body: string): KeyOperation[] {
  let operations: unknown;
  try {
    // Flags and indexes may be too large for a double, so they are read as text.
    operations = JSON.parse(body.replaceAll(/(?<!\\)("(?:flags|index)"\s*:\s*)(\d+)/gi, '$1"$2"')) ?? [];
  } catch (cause) {
    throw new ProblemError('malformed-request', `the body is not JSON: ${(cause as Error).message}`, { cause });
  }
  if (!Array.isArray(operations)) throw invalidField('the body', 'must be a list of operations');
  if (operations.length > OPERATIONS_MAX)
    throw new ProblemError(
      'too-large',
      `a transaction may have ${OPERATIONS_MAX} operations, not ${operations.length}`,
    );
  return operations.map((operation, at) => readOperation(operation, `[${at}]`));
}

/** Go matches the names of fields without regard to case, and takes null for an absent field. */
function fieldsOf(field: string, value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalidField(field, 'must be an object');
  const given = Object.entries(value).filter(([, item]) => item !== null);
  return Object.fromEntries(given.map(([name, item]) => [name.toLowerCase(), item]));
}

function readOperation(operation: unknown, field: string): KeyOperation {
  const { check, kv, node, service } = fieldsOf(field, operation);
  if (kv === undefined && (check ?? node ?? service) !== undefined)
    throw new NotServedError('Corral serves only the KV operations of a transaction; use /v1/agent/service/register');
  const { flags = '0', index = '0', key = '', value = '', verb } = fieldsOf(`${field}.KV`, kv);
  if (SESSION_VERBS.includes(verb)) throw noSessions();
  if (typeof verb !== 'string' || !VERBS.includes(verb))
    throw invalidField(`${field}.KV.Verb`, `must be one of ${VERBS.join(', ')}`);
  if (typeof key !== 'string') throw invalidField(`${field}.KV.Key`, 'must be a string');
  // Go's decoder skips line breaks, which the command `base64` inserts.
  const base64 = typeof value === 'string' ? value.replaceAll(/[\r\n]/g, '') : '?';
  if (!BASE64.test(base64) || base64.length % 4 !== 0) throw invalidField(`${field}.KV.Value`, 'must be base64');
  return {
    verb: verb as Verb,
    // JSON can spell half of a surrogate pair, which UTF-8 cannot hold.
    key: Buffer.from(key).toString(),
    value: keyValueOf(Buffer.from(base64, 'base64')),
    flags: uint64Of(`${field}.KV.Flags`, flags),
    index: BigInt(uint64Of(`${field}.KV.Index`, index)),
  };
}
