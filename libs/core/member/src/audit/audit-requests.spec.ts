import { beforeEach, describe, expect, it } from '@jest/globals';
import { CreateFlag, OpCode, Perms } from '@corral/model';
import { formatSessionId, sessionIdOf } from '@corral/primitives';
import { MemoryTransactionLog, MemoryTreeStore } from '@corral/storage-memory';
import type { FakeClient } from '../connections/client.fake.js';
import { digestOf } from '../authentication/authentication.js';
import { createOf, deleteOf, readOf, setOf } from '../requests/requests.fake.js';
import { StandaloneStage } from '../standalone/standalone-stage.fake.js';

const closedTo = (user: string): { perms: number; scheme: string; id: string }[] => [
  { perms: Perms.all, scheme: 'digest', id: digestOf(`${user}:secret`) },
];

let stage: StandaloneStage;
let client: FakeClient;

function open(auditsReads = false): void {
  const options = { containerCheckIntervalMs: 1000 };
  stage = new StandaloneStage(new MemoryTransactionLog(), new MemoryTreeStore(), options, auditsReads);
  client = stage.newSession({}, '127.0.0.7');
  stage.audited.length = 0;
}

const ask = (from: FakeClient, ...request: Parameters<FakeClient['ask']>): void => {
  from.ask(...request);
  stage.settle();
  from.heard();
};

/** The events since the last call as words. */
const audited = (): string[] =>
  stage.audited
    .splice(0)
    .map(({ operation, path, result, error, cause, login }) =>
      [operation, path, login, result, error, cause].filter((word) => word !== undefined).join(' '),
    );

beforeEach(() => {
  open();
});

describe('the audit trail of a member', () => {
  it('names the caller, its address, its session and the znode', () => {
    ask(client, 'auth', { type: 0, scheme: 'digest', auth: Buffer.from('alice:secret') });
    ask(client, 'create', createOf('/job-', CreateFlag.persistentSequential));
    expect(stage.audited.at(-1)).toEqual({
      port: 'zookeeper',
      principals: ['digest:alice'],
      address: '127.0.0.7',
      session: formatSessionId(sessionIdOf(client.sessionId)),
      operation: 'create',
      path: '/job-0000000000',
      xid: expect.any(Number),
      zxid: expect.stringMatching(/^0x[0-9a-f]+$/),
      result: 'success',
      error: undefined,
      cause: undefined,
    });
  });

  it('has every write with its result, part by part for a multi', () => {
    ask(client, 'create', createOf('/a'));
    ask(client, 'setData', setOf('/a', 'b', 7));
    ask(client, 'multi', [
      { type: OpCode.setData, ...setOf('/a', 'b') },
      { type: OpCode.delete, ...deleteOf('/none') },
    ]);
    ask(client, 'delete', deleteOf('/a'));
    expect(audited()).toEqual([
      'create /a success',
      'setData /a failure badVersion',
      'setData /a failure rolledBack',
      'delete /none failure noNode',
      'delete /a success',
    ]);
  });

  it('leaves out the renewal of a lease, unless it fails', () => {
    for (const path of ['/holder', '/corral', '/corral/leases', '/corral/leases/a'])
      ask(client, 'create', createOf(path));
    audited();
    for (const lease of ['a', 'ended'])
      ask(client, 'multi', [
        { type: OpCode.setData, ...setOf('/holder', '') },
        { type: OpCode.setData, ...setOf(`/corral/leases/${lease}`, '') },
      ]);
    expect(audited()).toEqual(['setData /holder failure rolledBack', 'setData /corral/leases/ended failure noNode']);
  });

  it('has logins, refused reads and wrong session passwords, and other reads when they are wanted', () => {
    ask(client, 'auth', { type: 0, scheme: 'digest', auth: Buffer.from('alice:secret') });
    ask(client, 'create', createOf('/a', CreateFlag.persistent, closedTo('alice')));
    ask(client, 'getData', readOf('/a'));
    const stranger = stage.newSession();
    ask(stranger, 'getData', readOf('/a'));
    ask(stranger, 'auth', { type: 0, scheme: 'sasl', auth: null });
    stage.newSession({ sessionId: client.sessionId, password: Buffer.alloc(16) });
    expect(audited()).toEqual([
      'auth digest:alice success',
      'create /a success',
      'createSession success',
      'getData /a failure noAuth',
      'auth sasl: failure authFailed',
      'attachSession failure sessionExpired',
    ]);
    open(true);
    ask(client, 'getChildren', readOf('/'));
    ask(client, 'exists', readOf('/none'));
    expect(audited()).toEqual(['getChildren / success', 'exists /none failure noNode']);
  });

  it('says why the member deletes a znode', () => {
    ask(client, 'create', createOf('/mine', CreateFlag.ephemeral));
    ask(client, 'createTtl', { ...createOf('/brief', CreateFlag.persistentWithTtl), ttlMs: 10 });
    ask(client, 'createContainer', createOf('/box', CreateFlag.container));
    ask(client, 'create', createOf('/box/a'));
    ask(client, 'delete', deleteOf('/box/a'));
    const leaving = stage.newSession();
    ask(leaving, 'create', createOf('/theirs', CreateFlag.ephemeral));
    audited();
    ask(leaving, 'closeSession');
    expect(audited()).toEqual(['closeSession success', 'delete /theirs success sessionClosed']);
    stage.pass(1);
    stage.pass(1000);
    stage.settle();
    expect(audited().sort()).toEqual(['delete /box success containerEmpty', 'delete /brief success ttlExpired']);
    stage.pass(20_000);
    stage.pass(1);
    stage.settle();
    expect(audited()).toEqual(['closeSession success sessionExpired', 'delete /mine success sessionExpired']);
  });
});
