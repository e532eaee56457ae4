/** Corral's chart and three services on a real control plane, installed with the commands of the manual. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';
import { ControlPlane } from '../../discovery/kubernetes/control-plane.js';
import { blockOf, node, storageClass, volume } from '../../discovery/kubernetes/fixtures.js';
import { Nodes } from '../cluster/nodes.js';
import type { Pod } from '../cluster/pod.js';
import { buildImages } from './images.js';

const PLATFORM_HOST = 'corral-platform.default.svc';
const OPERATOR_ADDRESS = '127.61.1.1';

export const manual = (text: string): string => blockOf('operations/kubernetes.md', text);

/** The storefront has the grants of a typical service. Platforms check instances on loopback only where that is allowed. */
const OWN_VALUES = {
  serviceAccounts: {
    grants: {
      'shop/storefront': [
        { role: 'writer', services: 'storefront' },
        { role: 'reader', services: '*' },
      ],
    },
  },
  platformSettings: { registry: { checks: { allowedNetworks: ['127.0.0.0/8'] } } },
};

export class Shop {
  readonly cluster = new ControlPlane();
  #nodes: Nodes | undefined;

  get nodes(): Nodes {
    return this.#nodes!;
  }

  async start(): Promise<void> {
    const { cluster } = this;
    const [imageOf] = await Promise.all([buildImages(cluster.directory), cluster.start()]);
    mkdirSync(this.#inFolder('config'));
    symlinkSync(join(repositoryRoot(), 'config/kubernetes'), this.#inFolder('config/kubernetes'));
    // The fourth node takes the member of a node that is drained.
    await cluster.apply([...[1, 2, 3, 4].map(node), storageClass, ...[1, 2, 3].map(volume)]);
    await this.#installChart();
    this.#nodes = new Nodes(cluster.access, cluster.directory, imageOf);
    await this.rolledOut('default', 'statefulset/corral', 'deployment/corral-platform');
    await succeeded(this.operator('corral config set shop/pricing currency=EUR discount.percent=10'));
    await succeeded(this.operator('corral config set shop/billing workers=4'));
    await this.#deployServices();
  }

  async rolledOut(namespace: string, ...workloads: string[]): Promise<void> {
    for (const each of workloads)
      await this.cluster.sh(`kubectl rollout status ${each} -n ${namespace} --timeout 150s`);
  }

  /** Runs a command with the operator's token, from a host in the cluster's network. */
  operator(command: string): TestProcess {
    const env = {
      ...this.nodes.network(OPERATOR_ADDRESS, 'operator', 'default'),
      CORRAL_URL: `https://${PLATFORM_HOST}:8181`,
      CORRAL_CA_FILE: this.#inFolder('ca.crt'),
      CORRAL_TOKEN: /CORRAL_TOKEN='?([^'\s]+)/.exec(readFileSync(this.#inFolder('shop/operator/env'), 'utf8'))![1]!,
    };
    return new TestProcess('sh', ['-c', command], { cwd: this.cluster.directory, env });
  }

  /** Resolves with the status with which one platform answers the holder of a token. */
  statusAt({ address }: Pod, token: string): Promise<number | undefined> {
    const tls = { ca: readFileSync(this.#inFolder('ca.crt')), servername: PLATFORM_HOST };
    const options = { ...tls, agent: false, headers: { host: PLATFORM_HOST, authorization: `Bearer ${token}` } };
    return new Promise((resolve, reject) => {
      get(`https://${address}:8181/v1/me`, options, (answer) => resolve(answer.resume().statusCode)).on(
        'error',
        reject,
      );
    });
  }

  write(file: string, text: string): void {
    writeFileSync(this.#inFolder(file), text);
  }

  async stop(): Promise<void> {
    await this.#nodes?.stop();
    await this.cluster.stop();
  }

  async #installChart(): Promise<void> {
    const { cluster } = this;
    // The cluster has no cert-manager.
    await cluster.sh(blockOf('reference/chart.md', 'helm install').replace(/ \\\n *--set certificates\.issuer.*/, ''));
    await cluster.sh(blockOf('reference/chart.md', 'corral certificate corral-platform'));
    await cluster.sh('kubectl create namespace shop');
    this.write('accounts.yaml', manual('# accounts.yaml'));
    this.write('own.json', JSON.stringify(OWN_VALUES));
    await cluster.sh(manual('serviceAccounts.issuer=').replace('--values accounts.yaml', '$& --values own.json'));
  }

  async #deployServices(): Promise<void> {
    const example = readFileSync(this.#inFolder('config/kubernetes/examples/nest-service.yaml'), 'utf8');
    const storefront = example.replaceAll('pricing', 'storefront').replace('dist/main.js', 'dist/storefront.js');
    this.write('storefront.yaml', storefront.replace('replicas: 3', 'replicas: 2'));
    await this.cluster.sh(`
      ${manual('nest-service.yaml')}
      ${manual('corral-run.yaml')}
      kubectl apply --namespace shop --filename storefront.yaml
      kubectl expose deployment storefront --namespace shop --port 3000`);
    await this.rolledOut('shop', 'deployment/pricing', 'deployment/billing', 'deployment/storefront');
  }

  #inFolder(path: string): string {
    return join(this.cluster.directory, path);
  }
}

async function succeeded(command: TestProcess): Promise<void> {
  if ((await command.ended()).code !== 0) throw new Error(`${command.title} failed:\n${command.output}`);
}
