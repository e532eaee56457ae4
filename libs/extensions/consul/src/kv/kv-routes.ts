import { Injectable } from '@nestjs/common';
import { type Answer, jsonAnswer, textAnswer } from '../http/answer.js';
import type { ConsulCall } from '../http/consul-call.js';
import type { Route } from '../http/router.js';
import { pairJson } from './kv-request.js';
import { KvService } from './kv.service.js';
import { isWrite, type KeyOperation, type Outcome } from './writes/key-operations.js';
import { KeyTransactions } from './writes/key-transactions.js';
import { KV_BODY_BYTES_MAX, readDelete, readPut, readTransaction } from './writes/write-requests.js';
import { ConsulPlatform } from '../platform.js';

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
