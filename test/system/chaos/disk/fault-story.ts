/**
 * Every test of a disk fault has the same steps: apply load, inject the fault, check what clients are told, repair the disk, and check the
 * data.
 */
import { expect } from '@jest/globals';
import { setTimeout as delay } from 'node:timers/promises';
import { RawClient } from '../client/raw-client.js';
import { create, ErrorCode, getData, setData } from '../client/requests.js';
import { observe } from '../../real-disk/observed-tree.js';
import { judge } from '../../real-disk/verify.js';
import { Writer } from '../../real-disk/writer.js';
import { FaultyDisk, type Faults } from '../faults/faulty-disk.js';
import { eventually, within } from '../support/eventually.js';
import type { RunningServer } from '../../../harness/index.js';
import { Prng } from '../../../harness/prng.js';
import { chaosSeed } from '../support/seed.js';
import { startServer } from '../support/servers.js';
import { fateOf } from './probe.js';

const WRITERS = 3;
/** This grace period allows for answers that were in flight when the server noticed the fault. */
const GRACE_MS = 500;
/** The server must report a failed call within this time, and every client must know within the same time after that. */
const NOTICE_MS_MAX = 3_000;
const REPORT = /ENOSPC|EIO|no space|I\/O error|Input\/output error|Unrecoverable/i;

/** A server under load on a disk that can fail, and a client that only reads. */
export interface Stage {
  readonly disk: FaultyDisk;
  readonly server: RunningServer;
  readonly reader: RawClient;
  readonly writers: readonly Writer[];
}

/** Starts the server and the clients. The load is running when this function returns. */
export async function setStage(): Promise<Stage> {
  const disk = new FaultyDisk();
  const server = await startServer({ environment: disk.environment });
  const reader = await RawClient.connect({ port: server.clientPort });
  await reader.request(create('/known', Buffer.from('known')));
  const prng = new Prng(chaosSeed());
  const writers: Writer[] = [];
  for (let i = 0; i < WRITERS; i += 1) {
    const client = await RawClient.connect({ port: server.clientPort });
    const base = `/w${i}`;
    for (const path of [base, `${base}/q`]) await client.request(create(path, Buffer.alloc(0)));
    const writer = new Writer(client, base, prng);
    writer.start();
    writers.push(writer);
  }
  return { disk, server, reader, writers };
}

/** Checks the history of each writer against a restarted server, and fails with every difference that cannot be explained. */
export async function reckon(port: number, writers: readonly Writer[]): Promise<void> {
  const reader = await RawClient.connect({ port });
  const violations = writers.flatMap((writer) => writer.violations);
  for (const writer of writers) {
    const { session } = writer.client;
    writer.client.destroy();
    const back = await RawClient.connect({ port, session }).catch(() => undefined);
    const sessionOpen = back !== undefined && back.sessionTimeoutMs > 0;
    const verdict = judge(writer.witness(), { tree: await observe(reader, writer.base), sessionOpen });
    if (!verdict.ok) violations.push(...verdict.differences);
    back?.destroy();
  }
  expect(violations.slice(0, 20)).toEqual([]);
  expect((await reader.request(setData('/known', Buffer.from('served again'), -1))).error).toBe(ErrorCode.ok);
  reader.destroy();
}

export interface StoryOptions {
  /** The log keeps working, so writes are durable, and may be acknowledged, until the server notices the fault. */
  readonly sparesLog?: boolean;
  /** No request is under way when the disk breaks. The first call that fails then carries only requests that must not be acknowledged. */
  readonly startsIdle?: boolean;
}

/** Runs all steps for one fault. Whether an acknowledgement is false depends on when its request was sent. */
export async function tellFaultStory(
  faults: Faults,
  { sparesLog = false, startsIdle = false }: StoryOptions = {},
): Promise<void> {
  const stage = await setStage();
  const { disk, server, reader, writers } = stage;
  const doomLaterRequests = (): void => {
    for (const writer of writers) writer.doomLaterRequests();
  };
  let last = server;
  try {
    await delay(150);
    if (startsIdle) {
      for (const writer of writers) writer.pause();
      await eventually('every request is answered', () => writers.every((writer) => writer.isTold()));
    }
    for (const writer of writers) writer.expectFault();
    disk.set(faults);
    if (!sparesLog && faults.bytesLeft === undefined) doomLaterRequests();
    for (const writer of writers) writer.start();
    await eventually('the fault strikes', () => disk.failedCount > 0);
    if (!sparesLog) doomLaterRequests();
    await eventually('the server reports it', () => REPORT.test(server.log()), NOTICE_MS_MAX);
    doomLaterRequests();
    // The read queues behind the answers to what was durable before.
    await expectReadsWhileItLives(stage);
    await delay(GRACE_MS);
    for (const writer of writers) writer.declareFaulty();

    await eventually(
      'every waiting client is answered or disconnected',
      () => writers.every((w) => w.isTold()),
      NOTICE_MS_MAX,
    );
    await expectReadsWhileItLives(stage);
    await expectNoAcknowledgement(stage);

    disk.lift();
    if (server.ended === undefined) await server.stop('SIGTERM');
    last = await server.restart();
    await reckon(last.clientPort, writers);
  } finally {
    reader.destroy();
    await last.stop('SIGKILL');
    disk.remove();
  }
}

/** Checks that a connected client can read as long as the process lives. If the process has ended, it must have said why. */
async function expectReadsWhileItLives({ server, reader }: Stage): Promise<void> {
  const reply = await within(
    reader.request(getData('/known')).catch(() => undefined),
    3_000,
  );
  if (server.ended === undefined && !reader.isClosed) {
    expect(reply?.error).toBe(ErrorCode.ok);
  } else {
    expect(server.log()).toMatch(REPORT);
  }
}

async function expectNoAcknowledgement({ server, reader }: Stage): Promise<void> {
  const fate = reader.isClosed ? 'lost' : await fateOf(reader, setData('/known', Buffer.from('lie'), -1));
  expect(['refused', 'lost']).toContain(fate);
  // Opening a session is a transaction too, so it needs the disk.
  const newcomer = await within(
    RawClient.connect({ port: server.clientPort, handshakeTimeoutMs: 2_000 }).catch(() => undefined),
    3_000,
  );
  expect(newcomer?.sessionTimeoutMs ?? 0).toBe(0);
  newcomer?.destroy();
}
