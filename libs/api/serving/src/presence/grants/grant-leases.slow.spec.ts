import { type Outcome, RecipeStage } from '@corral/client/testing';
import { type Grant, Mutex } from '@corral/recipes';
import { readContenders } from '@corral/recipes/internal';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Client, FencedError, type Logger } from '@corral/client';
import { OpCode } from '@corral/model';
import { GrantLeases } from './grant-leases.js';
import { type GrantLease, LeaseEndedError } from '@corral/presence';

const PATH = '/locks/report';
const TTL_MS = 20_000;
/** A lease ends at most this long after its time is over. That covers the time for a reply, and the delay of a lagging follower. */
const LATE_MS_MAX = 1_500;

let stage: RecipeStage;
/** The first process is connected to a follower that lags. The last one only waits for the lock. */
let processes: { readonly client: Client; readonly leases: GrantLeases }[];
let waiter: Client;
let warnings: string[];
const logger: Logger = (level, message) => {
  if (level === 'warn') warnings.push(message);
};

beforeEach(async () => {
  warnings = [];
  stage = await RecipeStage.open(3);
  processes = stage.clients.slice(0, 2).map((client) => ({ client, leases: new GrantLeases(client, { logger }) }));
  for (const { leases } of processes) leases.start();
  waiter = stage.clients[2]!;
  await stage.ensemble.settle();
});

afterEach(async () => {
  for (const { leases } of processes) leases.stop();
  await stage.close();
});

/** The lock, held by a lease that the first process has granted. */
async function acquired(): Promise<GrantLease> {
  const { client, leases } = processes[0]!;
  const grant = await stage.done(new Mutex(client, PATH, { id: 'script-1' }).acquire());
  return stage.done(leases.keep(grant, { id: 'script-1', ttlMs: TTL_MS }));
}

const waits = (): Promise<Outcome<Grant>> => stage.begin(new Mutex(waiter, PATH, { id: 'waiter' }).acquire());

describe('a lease', () => {
  it('is ended up to a minute later by a process whose renewals wait', async () => {
    for (const { leases } of processes) leases.stop();
    const { client } = processes[0]!;
    processes[0] = { client, leases: new GrantLeases(client, { isBehind: () => true }) };
    processes[0].leases.start();
    await acquired();
    await stage.ensemble.pass(TTL_MS + 59_000);
    expect(processes[0].leases.expiredCount).toBe(0);
    await stage.ensemble.pass(2000 + LATE_MS_MAX);
    expect(processes[0].leases.expiredCount).toBe(1);
  });

  it('holds until it is released, and then the next in line does, with a higher token', async () => {
    const lease = await acquired();
    const next = await waits();
    const contenders = await stage.done(readContenders(waiter, PATH));
    expect(contenders.map(({ id, token }) => [id, token])).toEqual([
      ['script-1', lease.fence.token],
      ['waiter', expect.any(Number)],
    ]);
    await stage.ensemble.pass(TTL_MS / 2);
    expect(next).toEqual({});
    await stage.done(processes[0]!.leases.release(lease));
    await stage.ensemble.settle();
    expect(next.value!.fence.token).toBeGreaterThan(lease.fence.token);
  });

  it('keeps its place before those that waited when it began', async () => {
    const { client, leases } = processes[0]!;
    const grant = await stage.done(new Mutex(client, PATH).acquire());
    const next = await waits();
    const lease = await stage.done(leases.keep(grant, { id: 'script-1', ttlMs: TTL_MS }));
    await stage.ensemble.pass(1_000);
    expect(next).toEqual({});
    await stage.done(leases.release(lease));
    expect(next.value!.fence.token).toBeGreaterThan(lease.fence.token);
  });

  it('ends when it is not renewed, after its time and not before', async () => {
    const { fence } = await acquired();
    const next = await waits();
    await stage.ensemble.pass(TTL_MS);
    expect(next).toEqual({});
    await stage.done(waiter.create('/last', 'one', { fence }));
    await stage.ensemble.pass(LATE_MS_MAX);
    expect(next.value?.isHeld).toBe(true);
    await expect(stage.done(waiter.set('/last', 'two', { fence }))).rejects.toBeInstanceOf(FencedError);
  });

  it('is renewed by any process, in turns', async () => {
    const { leaseId } = await acquired();
    const next = await waits();
    for (let turn = 0; turn < 6; turn += 1) {
      await stage.ensemble.pass(TTL_MS * 0.9);
      const { leases } = processes[turn % 2]!;
      await stage.done(leases.renew(await stage.done(leases.find(leaseId))));
    }
    expect(next).toEqual({});
  });

  it('survives the process that has granted it, and is ended by another', async () => {
    const { leaseId } = await acquired();
    const next = await waits();
    const [first, second] = processes;
    first!.leases.stop();
    stage.ensemble.cut(first!.client);
    await stage.ensemble.pass(TTL_MS * 0.9);
    await stage.done(second!.leases.renew(await stage.done(second!.leases.find(leaseId))));
    await stage.ensemble.pass(TTL_MS);
    expect(next).toEqual({});
    await stage.ensemble.pass(LATE_MS_MAX);
    expect(next.value?.isHeld).toBe(true);
    stage.ensemble.heal(first!.client);
  });

  it('does not end while no process could renew it', async () => {
    const lease = await acquired();
    for (const { client } of processes) stage.ensemble.cut(client);
    await stage.ensemble.pass(3 * TTL_MS);
    for (const { client } of processes) stage.ensemble.heal(client);
    await stage.ensemble.pass(TTL_MS / 2);
    await stage.done(processes[1]!.leases.renew(lease));
  });

  it('does not lose the time for which the processes were stalled', async () => {
    await acquired();
    const next = await waits();
    await stage.ensemble.pass(TTL_MS);
    // A longer stall would break the connections, which stops the time anyway.
    stage.ensemble.stall(1_200);
    await stage.ensemble.pass(250);
    expect(next).toEqual({});
    await stage.ensemble.pass(LATE_MS_MAX);
    expect(next.value?.isHeld).toBe(true);
  });

  it('cannot be renewed once it has ended, and is released again without harm', async () => {
    const lease = await acquired();
    const [{ leases }, other] = processes as [(typeof processes)[0], (typeof processes)[0]];
    await stage.done(leases.release(lease));
    await stage.done(other.leases.release(lease));
    await expect(stage.done(leases.renew(lease))).rejects.toBeInstanceOf(LeaseEndedError);
    await expect(stage.done(leases.find(lease.leaseId))).rejects.toBeInstanceOf(LeaseEndedError);
    expect(await stage.children('/corral/leases')).toEqual([]);
  });

  it("has ended when an operator has deleted the holder's znode", async () => {
    const lease = await acquired();
    await stage.done(waiter.delete(lease.fence.path));
    await expect(stage.done(processes[0]!.leases.renew(lease))).rejects.toBeInstanceOf(LeaseEndedError);
    expect(await stage.children('/corral/leases')).toEqual([]);
  });

  it('gets its record back when that is deleted by hand', async () => {
    const { leaseId } = await acquired();
    await stage.ensemble.settle();
    await stage.done(waiter.delete(`/corral/leases/${leaseId}`));
    await stage.ensemble.pass(1_000);
    const next = await waits();
    expect(await stage.children('/corral/leases')).toEqual([leaseId]);
    await stage.ensemble.pass(TTL_MS + LATE_MS_MAX);
    expect(next.value?.isHeld).toBe(true);
  });

  it('gets its record back without a warning when several processes have renewed it', async () => {
    const { leaseId } = await acquired();
    await stage.done(processes[1]!.leases.renew(await stage.done(processes[1]!.leases.find(leaseId))));
    await stage.ensemble.settle();
    await stage.done(waiter.delete(`/corral/leases/${leaseId}`));
    await stage.ensemble.pass(1_000);
    expect([await stage.children('/corral/leases'), warnings]).toEqual([[leaseId], []]);
  });

  it('does not end when it is renewed at the last moment, at a process of which the others have not heard yet', async () => {
    const lease = await acquired();
    const next = await waits();
    await stage.ensemble.pass(TTL_MS + 990);
    const renewed = processes[1]!.leases.renew(lease);
    stage.ensemble.untilRequest(OpCode.multi);
    stage.ensemble.stall(100);
    await stage.done(renewed);
    await stage.ensemble.pass(TTL_MS);
    expect(next).toEqual({});
  });

  it('begins although the reply is lost', async () => {
    const { client, leases } = processes[0]!;
    await stage.done(leases.release(await acquired()));
    const grant = await stage.done(new Mutex(client, PATH).acquire());
    stage.cutAtRequest(OpCode.multi);
    const kept = await stage.begin(leases.keep(grant, { id: 'script-1', ttlMs: TTL_MS }));
    await stage.ensemble.pass(500);
    expect(kept).toEqual({});
    stage.ensemble.heal(client);
    await stage.ensemble.pass(1_000);
    expect(await stage.children(PATH)).toEqual([kept.value!.fence.path.slice(PATH.length + 1)]);
    expect(await stage.children('/corral/leases')).toEqual([kept.value!.leaseId]);
  });
});
