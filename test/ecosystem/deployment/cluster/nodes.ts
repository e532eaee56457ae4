/** Stands in for the kubelets, the proxies and the DNS of all nodes. It follows only the API server, and knows nothing of Corral. */
import { renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { type ApiAccess, apiVariablesOf } from '../../discovery/kubernetes/control-plane.js';
import { ApiClient } from './api-client.js';
import type { DataObject, PodObject, ServiceObject } from './objects.js';
import { type Image, Pod } from './pod.js';
import { ServiceProxy } from './service-proxy.js';

const POD_NETWORK = join(repositoryRoot(), 'test/ecosystem/deployment/cluster/pod-network.cjs');

export class Nodes {
  /** Each entry is a container that exited by itself, failed a probe, or had to be killed. */
  readonly incidents: string[] = [];
  readonly #api: ApiClient;
  readonly #apiVariables: Readonly<Record<string, string>>;
  readonly #directory: string;
  readonly #imageOf: (name: string) => Image;
  /** All pods that ever ran, by their uid. */
  readonly #pods = new Map<string, Pod>();
  readonly #proxies = new Map<string, ServiceProxy>();
  readonly #hosts: Record<string, string> = {};
  #isStopped = false;

  constructor(access: ApiAccess, directory: string, imageOf: (name: string) => Image) {
    this.#api = new ApiClient(access);
    this.#apiVariables = apiVariablesOf(access);
    this.#directory = directory;
    this.#imageOf = imageOf;
    this.#writeHosts();
    void this.#api.watch<ServiceObject>('services', (service) => this.#serviceChanged(service));
    void this.#api.watch<PodObject>('pods', (pod, isDeleted) => this.#podChanged(pod, isDeleted));
    void this.#api.watch<DataObject>('configmaps', (configMap) => this.#configMapChanged(configMap));
  }

  get pods(): Pod[] {
    return [...this.#pods.values()];
  }

  /** Returns the pods with this label `app` that are not terminating. */
  running(app: string): Pod[] {
    return this.pods.filter(({ isTerminating, object }) => !isTerminating && object.metadata.labels?.['app'] === app);
  }

  /** `name` has the form SERVICE.NAMESPACE. */
  addressOf(name: string): string {
    return this.#hosts[name]!;
  }

  /** Returns the variables that put a Node.js process into the cluster's network. */
  network(address: string, hostName: string, namespace: string): Record<string, string> {
    const pod = { address, hostName, namespace, hostsFile: this.#hostsFile };
    return {
      PATH: `${join(this.#directory, 'bin')}:${dirname(process.execPath)}:/usr/bin:/bin`,
      ...this.#apiVariables,
      NO_COLOR: '1',
      NODE_OPTIONS: `--require ${JSON.stringify(POD_NETWORK)}`,
      STAND_IN_POD: JSON.stringify(pod),
    };
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#api.close();
    for (const proxy of this.#proxies.values()) proxy.close();
    await Promise.all(this.pods.map((pod) => pod.kill()));
  }

  get #hostsFile(): string {
    return join(this.#directory, 'hosts.json');
  }

  #podChanged(object: PodObject, isDeleted: boolean): void {
    const { metadata, spec } = object;
    if (spec.nodeName === undefined || this.#isStopped) return;
    const pod = this.#pods.get(metadata.uid) ?? this.#admit(object);
    if (!isDeleted && metadata.deletionTimestamp === undefined) return;
    pod.terminate(metadata.deletionGracePeriodSeconds).catch((error: unknown) => this.incidents.push(String(error)));
  }

  #admit(object: PodObject): Pod {
    const { name, namespace, uid } = object.metadata;
    const { containers, hostname, subdomain } = object.spec;
    // No address is used twice, so a caller that keeps an old one fails.
    const address = `127.61.0.${this.#pods.size + 2}`;
    const pod = new Pod(object, {
      api: this.#api,
      directory: this.#directory,
      address,
      image: this.#imageOf(containers[0].image),
      network: this.network(address, name, namespace),
      onIncident: (text) => void this.incidents.push(`${name} ${text}`),
    });
    this.#pods.set(uid, pod);
    if (subdomain !== undefined) this.#hosts[`${hostname}.${subdomain}.${namespace}`] = address;
    this.#writeHosts();
    return pod;
  }

  #serviceChanged(service: ServiceObject): void {
    const { metadata, spec } = service;
    if (spec.clusterIP === 'None' || spec.selector === undefined || this.#proxies.has(metadata.uid)) return;
    this.#proxies.set(metadata.uid, new ServiceProxy(service, () => this.pods));
    this.#hosts[`${metadata.name}.${metadata.namespace}`] = spec.clusterIP;
    this.#writeHosts();
  }

  #configMapChanged({ metadata: { name, namespace } }: DataObject): void {
    for (const { files, isTerminating, object } of this.pods) {
      const sources = (object.spec.volumes ?? []).flatMap((volume) => volume.projected?.sources ?? [volume]);
      const isMounted =
        object.metadata.namespace === namespace && sources.some((each) => each.configMap?.name === name);
      if (isMounted && !isTerminating) files.mount().catch((error: unknown) => this.incidents.push(String(error)));
    }
  }

  #writeHosts(): void {
    writeFileSync(`${this.#hostsFile}.new`, JSON.stringify(this.#hosts));
    renameSync(`${this.#hostsFile}.new`, this.#hostsFile);
  }
}
