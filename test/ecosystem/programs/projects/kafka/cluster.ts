/** Two Kafka brokers in ZooKeeper mode, and a program with Kafka's clients. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildDirectory } from '../../foreign/support/tools.js';
import { installJavaProject } from '../support/java-project.js';
import type { ProjectProcess } from '../support/project-process.js';
import { SESSION_TIMEOUT_MS, type Stage } from '../support/stage.js';

export const BROKER_IDS = [1, 2];

/** Kafka creates this znode and keeps its own below it. */
export const CHROOT = '/kafka';

/** On a busy machine, JVMs that start together can take more than a minute. */
const START_TIMEOUT_MS = 360_000;

export interface KafkaCluster {
  readonly brokers: ReadonlyMap<number, ProjectProcess>;
  readonly addresses: readonly string[];
  /** Answers the commands of KafkaDriver.java. */
  readonly driver: ProjectProcess;
}

function writeBrokerSettings(id: number, address: string, connectString: string): string {
  const directory = buildDirectory('kafka');
  const settings = {
    'broker.id': id,
    listeners: `PLAINTEXT://${address}`,
    'log.dirs': join(directory, 'data'),
    'zookeeper.connect': `${connectString}${CHROOT}`,
    'zookeeper.session.timeout.ms': SESSION_TIMEOUT_MS,
    'zookeeper.connection.timeout.ms': 120_000,
    'auto.create.topics.enable': false,
    // The cleaner allocates 128 MiB, and no topic here is compacted.
    'log.cleaner.enable': false,
    'num.network.threads': 1,
  };
  const file = join(directory, 'server.properties');
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(''));
  return file;
}

/** Installs Kafka, starts the stage, and returns when Kafka lists both brokers. */
export async function startKafka(stage: Stage): Promise<KafkaCluster> {
  const startJava = installJavaProject('kafka');
  await stage.start();
  const addresses = (await stage.takePorts(BROKER_IDS.length)).map((port) => `127.0.0.1:${port}`);
  const brokers = new Map<number, ProjectProcess>();
  const driver = stage.own(startJava('projects.KafkaDriver', [addresses.join(',')]));
  // One at a time, so that in every run the clients first see the controller alone.
  for (const [at, id] of BROKER_IDS.entries()) {
    const settings = writeBrokerSettings(id, addresses[at]!, stage.connectString);
    brokers.set(id, stage.own(startJava('kafka.Kafka', [settings])));
    await stage.expectAnswer(driver, 'brokers', BROKER_IDS.slice(0, at + 1), START_TIMEOUT_MS);
  }
  return { brokers, addresses, driver };
}
