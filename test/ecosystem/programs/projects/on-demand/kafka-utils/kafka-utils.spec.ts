/** Yelp's kafka-utils on the znodes of a running Kafka, whose controller carries out its plans. The tests build on each other. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { buildDirectory, needsJavaCompiler, needsMaven, needsPip } from '../../../foreign/support/tools.js';
import { describeWith } from '../../../../../harness/requirements.js';
import { BROKER_IDS, CHROOT, startKafka } from '../../kafka/cluster.js';
import type { ProjectProcess } from '../../support/project-process.js';
import { installPythonProject } from '../../support/python-project.js';
import { SETUP_TIMEOUT_MS, Stage, needsServer } from '../../support/stage.js';

interface Assignments {
  readonly partitions: { readonly topic: string; readonly replicas: number[] }[];
}

describeWith('kafka-utils', [needsServer, needsJavaCompiler, needsMaven, needsPip], () => {
  const stage = new Stage();
  let programs: string;
  let directory: string;
  let kafka: ProjectProcess;

  /** Runs a command line, expects its exit code, and returns its output. */
  function run(line: string, exitCode = 0): Promise<string> {
    const [program = '', ...words] = line.split(' ');
    const args = ['--cluster-type', 'shop', '--discovery-base-path', directory, ...words];
    return new Promise((resolve, reject) => {
      execFile(join(programs, program), args, (error, output, errors) => {
        const code = error === null ? 0 : error.code;
        if (code === exitCode) resolve(output);
        else reject(new Error(`${line}: exit code ${code}\n${output}${errors}`));
      });
    });
  }

  /** Expects kafka-utils and Kafka to list these replicas for both partitions, and the plan to be finished. */
  async function expectReplicas(topic: string, brokers: readonly number[]): Promise<void> {
    await stage.expectAnswer(kafka, `in-sync ${topic}`, [brokers, brokers]);
    await stage.eventually(async () => {
      expect(await stage.withClient((client) => client.exists(`${CHROOT}/admin/reassign_partitions`))).toBeUndefined();
    });
    const { partitions } = JSON.parse(await run('kafka-cluster-manager store_assignments')) as Assignments;
    const listed = partitions.filter((each) => each.topic === topic).map(({ replicas }) => replicas.sort());
    expect(listed).toEqual([brokers, brokers]);
  }

  async function replicate(topic: string): Promise<void> {
    await kafka.ask(`create ${topic} 1`);
    await stage.expectAnswer(kafka, `leaders ${topic}`, BROKER_IDS);
    await run(`kafka-cluster-manager --apply --no-confirm set_replication_factor --topic ${topic} 2`);
    await expectReplicas(topic, BROKER_IDS);
  }

  beforeAll(async () => {
    programs = installPythonProject('on-demand/kafka-utils');
    directory = buildDirectory('kafka-utils');
    const { addresses, driver } = await startKafka(stage);
    kafka = driver;
    const local = { broker_list: addresses, zookeeper: `${stage.connectString}${CHROOT}` };
    const topology = { clusters: { local }, local_config: { cluster: 'local' } };
    writeFileSync(join(directory, 'shop.yaml'), JSON.stringify(topology));
  }, SETUP_TIMEOUT_MS);

  afterAll(() => stage.close());

  it('raises the replication factor of a topic, and finds the cluster healthy', async () => {
    await replicate('orders');
    expect(await run('kafka-check min_isr')).toContain('All replicas in sync');
  });

  it('raises the replication factor of a new topic after the leader is killed', async () => {
    await stage.killLeader();
    await replicate('payments');
  });

  it('reports the partitions that a changed setting leaves with too few replicas', async () => {
    await kafka.ask('configure payments min.insync.replicas 3');
    await stage.eventually(async () => expect(await run('kafka-check min_isr', 2)).toContain('2 partition(s)'));
  });
});
