/** Real brokers, each on loopback and with its data in a folder of the test. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { takeFreePorts, TestProcess } from '../../harness/index.js';
import type { Requirement } from '../../harness/requirements.js';

export const PORTS = { first: 28_800, last: 28_999 };

const KAFKA_JARS = process.env['CORRAL_KAFKA_JARS'] ?? '/tmp/corral-kafka';
const ELASTICMQ_JARS = process.env['CORRAL_ELASTICMQ_JARS'] ?? '/tmp/corral-elasticmq';
/** Debian's command of this name changes to another user, who cannot write the test's folder. */
const RABBITMQ = '/usr/lib/rabbitmq/bin/rabbitmq-server';
const [NATS, MOSQUITTO, REDIS] = ['/usr/sbin/nats-server', '/usr/sbin/mosquitto', '/usr/bin/redis-server'];

export const needsBrokers: Requirement = () => {
  const missing = [KAFKA_JARS, ELASTICMQ_JARS, RABBITMQ, NATS, MOSQUITTO, REDIS].filter((path) => !existsSync(path));
  return missing.length === 0 ? undefined : `missing ${missing.join(', ')}; npm run test:all installs the brokers`;
};

export interface Broker {
  readonly port: number;
  stop(): Promise<unknown>;
}

type Start = (folder: string, port: number, otherPorts: readonly number[]) => Promise<TestProcess[]>;

async function started(ready: RegExp, ...command: ConstructorParameters<typeof TestProcess>): Promise<TestProcess> {
  const server = new TestProcess(...command);
  await server.untilOutput(ready, 120_000).catch(async (error: unknown) => {
    // A server that went on starting would take the CPU from the later tests.
    await server.kill();
    throw error;
  });
  return server;
}

const rabbitmq: Start = async (folder, port, [mapperPort, nodePort]) => {
  // Erlang would otherwise start a port mapper that outlives the test.
  const mapper = new TestProcess('epmd', ['-address', '127.0.0.1', '-port', String(mapperPort)]);
  writeFileSync(join(folder, 'plugins'), '[].');
  const environment = {
    HOME: folder,
    // The script then replaces itself with Erlang, which would otherwise survive a SIGKILL of the script.
    RUNNING_UNDER_SYSTEMD: 'true',
    ERL_EPMD_PORT: String(mapperPort),
    RABBITMQ_NODENAME: 'test@localhost',
    RABBITMQ_NODE_IP_ADDRESS: '127.0.0.1',
    RABBITMQ_NODE_PORT: String(port),
    RABBITMQ_DIST_PORT: String(nodePort),
    // Schedulers that wait by spinning make the start take minutes on a busy machine.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS:
      '+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}',
    RABBITMQ_MNESIA_BASE: folder,
    RABBITMQ_LOG_BASE: folder,
    RABBITMQ_LOGS: '-',
    RABBITMQ_ENABLED_PLUGINS_FILE: join(folder, 'plugins'),
  };
  return [await started(/Server startup complete/, RABBITMQ, [], { environment }), mapper];
};

const kafka: Start = async (folder, port, [controllerPort]) => {
  const file = join(folder, 'server.properties');
  const settings = [
    'process.roles=broker,controller',
    'node.id=1',
    `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    `log.dirs=${join(folder, 'data')}`,
    'offsets.topic.replication.factor=1',
    'offsets.topic.num.partitions=1',
    'group.initial.rebalance.delay.ms=0',
  ];
  writeFileSync(file, settings.join('\n'));
  const java = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-cp', join(KAFKA_JARS, '*')];
  execFileSync('java', [...java, 'kafka.tools.StorageTool', 'format', '-t', 'AAAAAAAAAAAAAAAAAAAAAg', '-c', file], {
    stdio: 'pipe',
  });
  return [await started(/Kafka Server started/, 'java', [...java, 'kafka.Kafka', file])];
};

const elasticmq: Start = async (folder, port) => {
  const file = join(folder, 'elasticmq.conf');
  const settings = [
    'include classpath("application.conf")',
    `node-address { host = "127.0.0.1", port = ${port} }`,
    `rest-sqs { bind-hostname = "127.0.0.1", bind-port = ${port} }`,
    'rest-stats.enabled = false',
  ];
  writeFileSync(file, settings.join('\n'));
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', `-Dconfig.file=${file}`, '-cp', join(ELASTICMQ_JARS, '*')];
  return [await started(/ElasticMQ server .* started/, 'java', [...java, 'org.elasticmq.server.Main'])];
};

const STARTS = {
  elasticmq,
  rabbitmq,
  kafka,
  nats: async (_folder, port) => [await started(/Server is ready/, NATS, ['-a', '127.0.0.1', '-p', String(port)])],
  // Without a configuration file, Mosquitto listens only on loopback.
  mosquitto: async (_folder, port) => [await started(/running/, MOSQUITTO, ['-p', String(port)])],
  redis: async (folder, port) => [
    await started(/Ready to accept/, REDIS, ['--bind', '127.0.0.1', '--port', String(port), '--dir', folder]),
  ],
} satisfies Record<string, Start>;

export type BrokerName = keyof typeof STARTS;

export async function startBroker(name: BrokerName, folder: string): Promise<Broker> {
  mkdirSync(folder, { recursive: true });
  const [port, ...otherPorts] = await takeFreePorts(PORTS, 3);
  const processes = await STARTS[name](folder, port!, otherPorts);
  const stop = async (): Promise<void> => {
    for (const each of processes) await each.stop();
  };
  return { port: port!, stop };
}
