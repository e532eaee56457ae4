/** A real Kubernetes control plane on loopback. It has no kubelet, so pods are admitted and scheduled but never run. */
import { execFile, spawnSync } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { TestProcess } from '../../../harness/test-process.js';
import { until } from '../../../harness/until.js';
import { DEFAULT_PORT_RANGE, takeFreePorts } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import type { Requirement } from '../../../harness/requirements.js';

const START_MS_MAX = 400_000;
const CONTROLLERS =
  'statefulset,deployment,replicaset,persistentvolume-binder,serviceaccount,garbagecollector,disruption,root-ca-cert-publisher';

export const needsKubernetes: Requirement = () =>
  spawnSync('sh', ['-c', 'for each in etcd kube-apiserver kubectl helm; do command -v $each || exit; done']).status ===
  0
    ? undefined
    : 'Kubernetes is missing (conda-forge: kubernetes-server, kubernetes-client, etcd, kubernetes-helm)';

/** How a program reaches the API server as its admin. */
export interface ApiAccess {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
}

/** The variables by which a pod finds the API server. */
export function apiVariablesOf({ url }: ApiAccess): Record<string, string> {
  const { hostname, port } = new URL(url);
  return { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
}

type Flags = Readonly<Record<string, string | number | boolean | undefined>>;

export class ControlPlane {
  readonly directory = mkdtempSync(join(tmpdir(), 'corral-kubernetes-'));
  readonly #kubeconfig = join(this.directory, 'kubeconfig');
  readonly #children: TestProcess[] = [];
  readonly #token = randomUUID();
  #apiFlags: Flags = {};
  #apiServer: TestProcess | undefined;

  get access(): ApiAccess {
    const ca = readFileSync(join(this.directory, 'apiserver.crt'), 'utf8');
    return { url: `https://127.0.0.1:${this.#apiFlags['secure-port']}`, ca, token: this.#token };
  }

  async start(): Promise<void> {
    const [clientPort, peerPort, port] = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
    const etcd = `http://127.0.0.1:${clientPort}`;
    this.#start('etcd', {
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': `http://127.0.0.1:${peerPort}`,
      'unsafe-no-fsync': true,
    });
    this.#writeCredentials(port!);
    this.#apiFlags = {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'cert-dir': '.',
      'endpoint-reconciler-type': 'none',
      'authorization-mode': 'RBAC',
      'token-auth-file': 'tokens.csv',
      'service-account-issuer': 'https://127.0.0.1',
      'service-account-key-file': 'accounts.pem',
      'service-account-signing-key-file': 'accounts.pem',
      'service-cluster-ip-range': '127.1.0.0/24',
      // Only a kubelet would remove the taint of a new node.
      'disable-admission-plugins': 'TaintNodesByCondition',
    };
    await this.#startApiServer();
    const client = { kubeconfig: this.#kubeconfig, 'leader-elect': false, 'secure-port': 0 };
    this.#start('kube-controller-manager', { ...client, controllers: CONTROLLERS, 'root-ca-file': 'apiserver.crt' });
    this.#start('kube-scheduler', client);
  }

  /** Restarts the API server with a new key for the tokens of service accounts. It keeps publishing the earlier keys. */
  async rotateSigningKey(): Promise<void> {
    const keysFile = join(this.directory, 'accounts.pem');
    await this.#apiServer?.kill();
    // The first key of the file signs.
    writeFileSync(keysFile, newSigningKey() + readFileSync(keysFile, 'utf8'));
    await this.#startApiServer();
  }

  /** Restarts the API server with only the key that signs. */
  async withdrawEarlierKeys(): Promise<void> {
    const keysFile = join(this.directory, 'accounts.pem');
    await this.#apiServer?.kill();
    writeFileSync(keysFile, readFileSync(keysFile, 'utf8').split(/(?=-----BEGIN)/)[0]!);
    await this.#startApiServer();
  }

  /** Runs a script in the control plane's directory, with `corral`, `kubectl` and `helm` pointed at it. */
  async sh(script: string): Promise<string> {
    const PATH = `${join(repositoryRoot(), 'node_modules/.bin')}:${process.env['PATH']}`;
    const env = { PATH, HOME: this.directory, KUBECONFIG: this.#kubeconfig };
    return (await promisify(execFile)('sh', ['-ec', script], { cwd: this.directory, env })).stdout;
  }

  async apply(items: readonly object[]): Promise<void> {
    writeFileSync(join(this.directory, 'list.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await this.sh('kubectl create --filename list.json');
  }

  async stop(): Promise<void> {
    for (const child of this.#children.reverse()) await child.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #startApiServer(): Promise<void> {
    this.#apiServer = this.#start('kube-apiserver', this.#apiFlags);
    await until(
      'the API server is ready',
      () => this.sh('kubectl get --raw /readyz || { sleep 1; false; }'),
      Boolean,
      START_MS_MAX,
    ).catch((cause: unknown) => {
      throw new Error('the API server did not become ready', { cause });
    });
  }

  #writeCredentials(port: number): void {
    const token = this.#token;
    writeFileSync(join(this.directory, 'accounts.pem'), newSigningKey());
    writeFileSync(join(this.directory, 'tokens.csv'), `${token},admin,admin,system:masters\n`);
    const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': 'apiserver.crt' };
    const kubeconfig = {
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'admin', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
      'current-context': 'test',
    };
    writeFileSync(this.#kubeconfig, JSON.stringify(kubeconfig), { mode: 0o600 });
  }

  #start(program: string, flags: Flags): TestProcess {
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const child = new TestProcess(program, args, { cwd: this.directory });
    this.#children.push(child);
    return child;
  }
}

function newSigningKey(): string {
  return String(generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }));
}
