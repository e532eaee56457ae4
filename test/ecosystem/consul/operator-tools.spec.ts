/** Operators manage and monitor Consul with these programs. Each runs unmodified, through a load balancer and with a team's token. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { compileJava, javaCommand, mavenClassPath } from '../programs/foreign/support/java.js';
import { needsJavaCompiler, needsMaven } from '../programs/foreign/support/tools.js';
import { CorralCluster, TOKEN } from './corral-cluster.js';
import { freePort, Programs } from './programs.js';
import { needsOperatorTools, tool } from './tools.js';

const SOURCES = join(repositoryRoot(), 'test/ecosystem/consul/programs');
const START_MS_MAX = 600_000;

describeWith(
  "the tools of Consul's operators",
  [needsOperatorTools, needsCorral, needsJavaCompiler, needsMaven],
  () => {
    const [corral, target] = [new CorralCluster(), createServer((_request, response) => response.end())];
    let programs: Programs;
    const consulPort = (): string => corral.address.split(':')[1]!;
    const send = (path: string, init?: RequestInit): Promise<Response> =>
      fetch(`http://${corral.address}/v1/${path}`, { ...init, headers: { 'X-Consul-Token': TOKEN } });
    const read = async (path: string): Promise<unknown> => (await send(`${path}&consistent`)).json();
    const register = (Name: string, Port: number): Promise<Response> =>
      send('agent/service/register', { method: 'PUT', body: JSON.stringify({ Name, ID: `${Name}-${Port}`, Port }) });

    beforeAll(async () => {
      programs = new Programs([]);
      await Promise.all([corral.start(), once(target.listen(0, '127.0.0.1'), 'listening')]);
    });

    afterAll(async () => {
      target.close();
      await programs.stop();
      await corral.stop();
    });

    it(
      "Ansible's modules add, change and remove services and checks",
      async () => {
        const play = async (state: string): Promise<void> => {
          const { port } = target.address() as AddressInfo;
          const variables = { state, consul_port: consulPort(), consul_token: TOKEN, target_port: port };
          const ansible = programs.run(corral.address, [
            ...[
              'env',
              `PYTHONPATH=${tool('ansible')}:${tool('python')}`,
              `ANSIBLE_HOME=${programs.directory}`,
              'LC_ALL=C.UTF-8',
            ],
            ...[tool('ansible/bin/ansible-playbook'), '-e', JSON.stringify(variables), join(SOURCES, 'playbook.yml')],
          ]);
          const { code } = await ansible.ended();
          expect(code === 0 ? 'success' : ansible.output).toBe('success');
        };
        await play('present');
        const passing = () => Promise.all(['new', 'old'].map((name) => read(`health/service/shop-${name}?passing`)));
        expect(await until('both pass', passing, (lists) => lists.flat().length === 2)).toMatchObject([
          [
            {
              Service: { Tags: ['v2'], Weights: { Passing: 5, Warning: 2 }, EnableTagOverride: true },
              Checks: [{ CheckID: 'serfHealth' }, { CheckID: 'shop-new-alive', Notes: 'changed' }],
            },
          ],
          [{ Service: { Port: 8002 }, Checks: [{ CheckID: 'serfHealth' }, { Type: 'tcp' }] }],
        ]);
        await play('absent');
        expect(await read('catalog/services?')).toEqual({});
      },
      START_MS_MAX,
    );

    it('consul_exporter reports the server as up, and each instance', async () => {
      // Spring Boot Admin identifies an instance by its URL, so the next test's instances must not share this port.
      await register('shop-till', 8000);
      const address = `127.0.0.1:${await freePort()}`;
      const flags = [`--consul.server=${corral.address}`, `--web.listen-address=${address}`];
      programs.run(corral.address, [tool('consul_exporter'), ...flags]);
      const metrics = await until('it answers', async () => (await fetch(`http://${address}/metrics`)).text(), Boolean);
      expect(metrics).toMatch(/^consul_up(?:\{.*\})? 1$/m);
      expect(metrics).toMatch(/^consul_catalog_service_node_healthy\{.*service_id="shop-till-8000".*\} 1$/m);
      expect(metrics).toMatch(/^consul_serf_lan_member_status\{.*member="127.0.0.1".*\} 1$/m);
    });

    it(
      'Spring Boot Admin notices when a service scales',
      async () => {
        const [folder, port] = [join(SOURCES, 'admin'), await freePort()];
        const jars = mavenClassPath(folder);
        const java = javaCommand(compileJava([folder], jars), 'admin.Admin', [], 0, jars);
        const consul = [
          'host=127.0.0.1',
          `port=${consulPort()}`,
          `discovery.acl-token=${TOKEN}`,
          'discovery.register=false',
        ];
        await register('shop-cart', 8001);
        const admin = programs.run(corral.address, [
          ...[java.command, ...java.arguments, '--server.address=127.0.0.1', `--server.port=${port}`],
          '--spring.application.name=admin',
          ...consul.map((flag) => `--spring.cloud.consul.${flag}`),
        ]);
        await admin.untilOutput(/Started Admin/, START_MS_MAX);
        const ports = async (): Promise<string> => {
          const response = await fetch(`http://127.0.0.1:${port}/instances?name=shop-cart`, {
            headers: { Accept: 'application/json' },
          });
          const instances = (await response.json()) as { registration: { serviceUrl: string } }[];
          return instances
            .map(({ registration }) => new URL(registration.serviceUrl).port)
            .sort()
            .join();
        };
        const knows = (expected: string) => until(`it knows ${expected}`, ports, (seen) => seen === expected);
        await knows('8001');
        await register('shop-cart', 8002);
        await knows('8001,8002');
        await send('agent/service/deregister/shop-cart-8001', { method: 'PUT' });
        await knows('8002');
      },
      START_MS_MAX,
    );
  },
);
