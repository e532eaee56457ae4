import { HostClock } from '@corral/timing';
import { describe, expect, it } from '@jest/globals';
import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { UnreadBytes } from './unread-bytes.js';

class FakeConnection extends EventEmitter {
  isClosed = false;

  destroy(): void {
    this.isClosed = true;
    this.emit('close');
  }
}

describe('unread bytes', () => {
  it('close a connection that asks for more while it does not read; one answer may be as long as it is', async () => {
    const unread = new UnreadBytes({ perConnectionBytesMax: 10, bytesMax: 1_000, sharedBytesMax: 0 }, HostClock.system);
    const [patient, greedy] = [new FakeConnection(), new FakeConnection()];
    unread.written(patient, 100);
    unread.read(patient, 100);
    unread.written(patient, 100);
    unread.written(greedy, 6);
    unread.written(greedy, 6);
    await nextTurn();
    expect([patient.isClosed, greedy.isClosed]).toEqual([false, true]);
    unread.read(greedy, 6);
    expect(unread.bytes).toBe(100);
    patient.destroy();
    expect(unread.bytes).toBe(0);
  });

  it('close the connection with the most when all have too much together', async () => {
    const closed: number[] = [];
    const unread = new UnreadBytes(
      { perConnectionBytesMax: 100, bytesMax: 100, sharedBytesMax: 0 },
      HostClock.system,
      (bytes) => closed.push(bytes),
    );
    const connections = [30, 40, 20].map((bytes) => {
      const connection = new FakeConnection();
      unread.written(connection, bytes);
      return connection;
    });
    const last = new FakeConnection();
    unread.written(last, 20);
    await nextTurn();
    expect(connections.map(({ isClosed }) => isClosed)).toEqual([false, true, false]);
    expect([closed, unread.bytes, last.isClosed]).toEqual([[40], 70, false]);
  });

  it('count a shared buffer once, and close those who hold the oldest when there are too many', async () => {
    const unread = new UnreadBytes({ perConnectionBytesMax: 10, bytesMax: 10, sharedBytesMax: 250 }, HostClock.system);
    const [first, second, third] = [Buffer.alloc(100), Buffer.alloc(100), Buffer.alloc(100)];
    const fleet = Array.from({ length: 50 }, () => new FakeConnection());
    for (const connection of fleet) unread.hold(connection, first);
    for (const connection of fleet.slice(1)) unread.release(connection, first);
    for (const connection of fleet.slice(1)) unread.hold(connection, second);
    await nextTurn();
    expect(fleet.filter(({ isClosed }) => isClosed)).toEqual([]);
    unread.hold(fleet[1]!, third);
    await nextTurn();
    expect(fleet.filter(({ isClosed }) => isClosed)).toEqual([fleet[0]]);
  });
});
