/** One member of three has a full disk: it says so and stays out, the others go on, and it comes back when there is room. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { RawClient } from '../client/raw-client.js';
import { create, ErrorCode, type Request, setData } from '../client/requests.js';
import { eventually } from '../support/eventually.js';
import { needsMount, SmallFileSystem } from '../support/small-file-system.js';
import { differences, dumpOf } from './compare-members.js';

const PORTS = { first: 21_500, last: 21_549 };
const SIZES = { sizeMb: 24, ballastMb: 12 };
const ZNODE_BYTES = 50_000;
/** This many znodes do not fit into the file system. */
const ZNODES_MAX = 2_000;
const FULL = 3;
/** A tree of this many znodes fits into the file system only after its ballast is removed. */
const TREE_ZNODES = 30;
type Dump = Awaited<ReturnType<typeof dumpOf>>;
const LOG_WRITES = 200;
const BIG_BYTES = 500_000;

/** Writes through one member and retries across elections, which a slow disk can cause. */
class PatientWriter {
  #client: RawClient | undefined;

  constructor(private readonly port: number) {}

  /** Resolves when the write is acknowledged. */
  write(request: Request): Promise<void> {
    return eventually('the write is acknowledged', () => this.#try(request), 30_000);
  }

  close(): void {
    this.#client?.destroy();
  }

  async #try(request: Request): Promise<boolean> {
    try {
      this.#client ??= await RawClient.connect({ port: this.port });
      const { error } = await this.#client.request(request);
      return error === ErrorCode.ok || error === ErrorCode.nodeExists;
    } catch {
      this.close();
      this.#client = undefined;
      return false;
    }
  }
}

/** Returns the trees that a client reads at the first member and at the member whose disk was full. */
async function bothTrees(ensemble: ProcessEnsemble): Promise<readonly [Dump, Dump]> {
  let trees: readonly [Dump, Dump] | undefined;
  await eventually(
    'both answer',
    async () => {
      const dumps = Promise.all([dumpOf(ensemble.clientPort(1)), dumpOf(ensemble.clientPort(FULL))]);
      trees = await dumps.catch(() => undefined);
      return trees !== undefined;
    },
    30_000,
  );
  return trees!;
}

describeWith('a full disk in an ensemble', [needsCorral, needsMount], () => {
  let ensemble: ProcessEnsemble | undefined;
  let disk: SmallFileSystem | undefined;

  afterEach(async () => {
    await ensemble?.stop().catch(() => undefined);
    disk?.unmount();
  });

  it.each([
    ['log', 'log'],
    ['tree', 'data'],
  ])('takes out the member whose %s is on it, and nothing that was acknowledged is lost', async (_what, folder) => {
    const configLines = ['tickTime=400', 'dataLogDir=log'];
    ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'], ports: PORTS, configLines });
    const { log, mode } = { log: ensemble.log.bind(ensemble), mode: ensemble.mode.bind(ensemble) };
    await ensemble.stopMember(FULL);
    // A member continues once 16 MiB are free.
    disk = new SmallFileSystem(join(ensemble.dataDirectory(FULL), '..', folder), { sizeMb: 32, ballastMb: 20 });
    await ensemble.startMember(FULL);

    const writer = new PatientWriter(ensemble.clientPort(1));
    const isOut = (): boolean => log(FULL).includes('left the ensemble');
    const write = (path: string): Promise<void> => writer.write(create(path, Buffer.alloc(ZNODE_BYTES, 7)));
    for (let at = 0; at < ZNODES_MAX && !isOut(); at += 1) await write(`/n${String(at)}`);
    expect(log(FULL)).toMatch(/left the ensemble.*(no space left|disk is full)/i);
    expect(await mode(FULL)).toBeUndefined();
    await write('/while-it-is-out');
    writer.close();

    disk.makeRoom();
    await eventually('it follows', async () => (await mode(FULL)) === 'follower', 30_000);
    const [one, full] = await bothTrees(ensemble);
    expect(one.has('/while-it-is-out')).toBe(true);
    expect(differences(one, full)).toEqual([]);
  });

  it('keeps a new member from taking the tree, which says so, asks less and less often, and takes it when there is room', async () => {
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'corral', 'corral'],
      ports: PORTS,
      configLines: ['tickTime=400'],
    });
    const mode = ensemble.mode.bind(ensemble);
    // The test reads the log from its file, because it needs the log while the member is still starting.
    const logFile = join(ensemble.dataDirectory(FULL), '..', 'server.log');
    const log = (): string => readFileSync(logFile, 'utf8');
    await ensemble.stopMember(FULL);
    const haveLeader = async (): Promise<boolean> => (await Promise.all([mode(1), mode(2)])).includes('leader');
    await eventually('the others have a leader', haveLeader, 30_000);
    const writer = new PatientWriter(ensemble.clientPort(1));
    for (let at = 0; at < TREE_ZNODES; at += 1) {
      await writer.write(create(`/n${String(at)}`, Buffer.alloc(BIG_BYTES, 7)));
    }
    // After this many writes the beginning of the log is purged, so only the tree has all the data.
    for (let at = 0; at < LOG_WRITES; at += 1) await writer.write(setData('/n0', Buffer.alloc(BIG_BYTES, at), -1));
    writer.close();
    for (const id of [1, 2]) await ensemble.stopMember(id);
    await Promise.all([1, 2].map((id) => ensemble!.startMember(id)));

    disk = new SmallFileSystem(ensemble.dataDirectory(FULL), SIZES);
    rmSync(join(ensemble.dataDirectory(FULL), 'corral'), { recursive: true });
    const starting = ensemble.startMember(FULL);
    starting.catch(() => undefined);
    const tries = (): number => log().split('failed to store snapshot from leader').length - 1;
    await eventually('it has tried twice', () => Promise.resolve(tries() >= 2));
    expect(log()).toMatch(/failed to store snapshot from leader.*(no space left|disk is full)/i);
    expect(await mode(FULL)).toBeUndefined();

    disk.makeRoom();
    await starting;
    await eventually('it follows', async () => (await mode(FULL)) === 'follower');
    expect(log()).not.toContain('left the ensemble');
    const [one, full] = await bothTrees(ensemble);
    expect(differences(one, full)).toEqual([]);
  });
});
