/** Kafka in ZooKeeper mode through the loss of the ensemble's leader, and then of its own controller. The tests build on each other. */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { needsJavaCompiler, needsMaven } from '../../foreign/support/tools.js';
import { describeWith } from '../../../../harness/requirements.js';
import type { ProjectProcess } from '../support/project-process.js';
import { SETUP_TIMEOUT_MS, Stage, needsServer } from '../support/stage.js';
import { BROKER_IDS, CHROOT, type KafkaCluster, startKafka } from './cluster.js';

// A test may wait for a session to expire, and then for several steps of JVMs that share two cores with other suites.
jest.setTimeout(300_000);

describeWith('Kafka', [needsServer, needsJavaCompiler, needsMaven], () => {
  const stage = new Stage();
  let cluster: KafkaCluster;
  let kafka: ProjectProcess;

  async function expectWritesToContinue(): Promise<void> {
    const count = await kafka.ask<number>('acknowledged');
    await stage.eventually(async () => expect(await kafka.ask('acknowledged')).toBeGreaterThan(count + 10));
  }

  async function expectAcknowledgedMessagesOnce(): Promise<void> {
    const acknowledged = await kafka.ask<string[]>('stop-writing');
    await stage.expectAnswer(kafka, 'read orders', acknowledged);
  }

  /** The sessions that own the ephemeral znodes of the controller and the brokers. */
  function sessions(): Promise<unknown[]> {
    const paths = ['controller', ...BROKER_IDS.map((id) => `brokers/ids/${id}`)].map((path) => `${CHROOT}/${path}`);
    return stage.eventually(() =>
      stage.withClient(async (client) => {
        await client.sync();
        return Promise.all(paths.map(async (path) => (await client.get(path)).stat.ephemeralOwner));
      }),
    );
  }

  beforeAll(async () => {
    cluster = await startKafka(stage);
    kafka = cluster.driver;
  }, SETUP_TIMEOUT_MS);

  afterAll(() => stage.close());

  it('creates replicated topics and accepts messages', async () => {
    await kafka.ask('create orders 2');
    await kafka.ask('create audit 2');
    await stage.expectAnswer(kafka, 'topics', ['audit', 'orders']);
    await stage.expectAnswer(kafka, 'leaders audit', BROKER_IDS);
    await stage.expectAnswer(kafka, 'send audit 2000', ['accepted', 'accepted']);
  });

  it('keeps its sessions and all acknowledged messages when the leader is killed, and creates a topic', async () => {
    const before = await sessions();
    await kafka.ask('start-writing orders');
    await expectWritesToContinue();
    await stage.killLeader();
    await kafka.ask('create payments 2');
    await stage.expectAnswer(kafka, 'send payments 1', ['accepted', 'accepted']);
    await expectWritesToContinue();
    await expectAcknowledgedMessagesOnce();
    expect(await sessions()).toEqual(before);
  });

  // Each broker leads one partition, and learns of the change from a watch that it set before the kill.
  it('enforces a changed topic setting on both brokers', async () => {
    await kafka.ask('configure audit max.message.bytes 1000');
    await stage.expectAnswer(kafka, 'send audit 2000', ['RecordTooLargeException', 'RecordTooLargeException']);
  });

  it('deletes a topic', async () => {
    await kafka.ask('delete audit');
    await stage.expectAnswer(kafka, 'topics', ['orders', 'payments']);
  });

  it('moves the controller and the partitions when its broker is killed, and loses no acknowledged message', async () => {
    await stage.expectAnswer(kafka, 'in-sync orders', [BROKER_IDS, BROKER_IDS]);
    const controller = await kafka.ask<number>('controller');
    const survivor = BROKER_IDS.find((id) => id !== controller)!;
    await kafka.ask('start-writing orders');
    await expectWritesToContinue();
    await cluster.brokers.get(controller)!.kill();
    await stage.expectAnswer(kafka, 'controller', survivor);
    await stage.expectAnswer(kafka, 'brokers', [survivor]);
    await stage.expectAnswer(kafka, 'leaders orders', [survivor, survivor]);
    await expectWritesToContinue();
    await expectAcknowledgedMessagesOnce();
    await kafka.ask('create refunds 1');
    await stage.expectAnswer(kafka, 'send refunds 1', ['accepted', 'accepted']);
  });
});
