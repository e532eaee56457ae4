/** The life of one pod on its node: it mounts the volumes, restarts the container, reports the status, and ends the pod. */
import type { ApiClient } from './api-client.js';
import { Container, type Launch } from './container.js';
import type { PodObject, Variable } from './objects.js';
import { PodFiles } from './pod-files.js';

/** A folder on this machine that stands for an image. */
export interface Image {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly entrypoint?: readonly string[];
  readonly cmd?: readonly string[];
}

export interface PodSurroundings {
  readonly api: ApiClient;
  readonly directory: string;
  readonly address: string;
  readonly image: Image;
  /** These variables give the pod's processes their network. */
  readonly network: Readonly<Record<string, string>>;
  onIncident(text: string): void;
}

export class Pod {
  readonly object: PodObject;
  readonly address: string;
  readonly files: PodFiles;
  /** The runs of the pod's container. The last one is the current run. */
  readonly containers: Container[] = [];
  isReady = false;
  isTerminating = false;
  readonly #around: PodSurroundings;
  readonly #ended: Promise<void>;
  #reports: Promise<unknown> = Promise.resolve();

  constructor(object: PodObject, around: PodSurroundings) {
    this.object = object;
    this.address = around.address;
    this.files = new PodFiles(around.api, object, around.directory);
    this.#around = around;
    this.#ended = this.#run().catch((error: unknown) => around.onIncident(String(error)));
  }

  get name(): string {
    return this.object.metadata.name;
  }

  /** Everything that the pod's containers have printed. */
  get output(): string {
    return this.containers.map(({ process }) => process.output).join('');
  }

  /** Stops the container gracefully, and then removes the pod from the API server. */
  async terminate(graceSeconds: number | undefined): Promise<void> {
    if (this.isTerminating) return;
    this.isTerminating = true;
    await this.containers.at(-1)?.terminate(graceSeconds);
    await this.#ended;
    await this.#reports;
    const preconditions = { uid: this.object.metadata.uid };
    await this.#around.api.send('DELETE', this.#path, { gracePeriodSeconds: 0, preconditions });
  }

  async kill(): Promise<void> {
    this.isTerminating = true;
    await this.containers.at(-1)?.process.kill();
  }

  get #path(): string {
    return `/api/v1/namespaces/${this.object.metadata.namespace}/pods/${this.name}`;
  }

  async #run(): Promise<void> {
    await this.files.mount();
    const launch = await this.#launch();
    this.#report();
    for (let pauseMs = 0; !this.isTerminating; pauseMs = 10_000) {
      const container = new Container(launch);
      this.containers.push(container);
      const { code, signal } = await container.ended();
      if (this.isTerminating) return;
      this.#around.onIncident(`exited with ${signal ?? code}`);
      // The kubelet restarts a container at once the first time, and later backs off.
      await new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
    }
  }

  async #launch(): Promise<Launch> {
    const { image, network, onIncident } = this.#around;
    const [spec] = this.object.spec.containers;
    const env: Record<string, string> = { ...network, HOSTNAME: this.name };
    const expand = (text: string): string =>
      this.files.localize(text).replace(/\$\((\w+)\)/g, (all, name: string) => env[name] ?? all);
    for (const [name, value] of Object.entries(image.env ?? {})) env[name] = this.files.localize(value);
    for (const variable of spec.env ?? [])
      env[variable.name] = (await this.#valueFrom(variable)) ?? expand(variable.value ?? '');
    const args = spec.args ?? (spec.command === undefined ? image.cmd : undefined) ?? [];
    return {
      spec,
      words: [...(spec.command ?? image.entrypoint ?? []), ...args].map(expand),
      cwd: image.cwd,
      env,
      address: this.address,
      graceSeconds: this.object.spec.terminationGracePeriodSeconds,
      onIncident,
      onReady: (isReady) => {
        if (isReady === this.isReady) return;
        this.isReady = isReady;
        this.#report();
      },
    };
  }

  async #valueFrom({ valueFrom }: Variable): Promise<string | undefined> {
    if (valueFrom === undefined) return undefined;
    const { fieldRef, secretKeyRef } = valueFrom;
    if (secretKeyRef !== undefined) return String((await this.files.secret(secretKeyRef.name))[secretKeyRef.key]);
    const { metadata, spec } = this.object;
    const labels = Object.entries(metadata.labels ?? {}).map(([name, value]) => [`metadata.labels['${name}']`, value]);
    const fields: Record<string, string | undefined> = {
      ...(Object.fromEntries(labels) as object),
      'metadata.name': metadata.name,
      'spec.nodeName': spec.nodeName,
      'status.podIP': this.address,
    };
    const value = fields[fieldRef!.fieldPath];
    if (value === undefined) throw new Error(`the stand-in does not know the field ${fieldRef!.fieldPath}`);
    return value;
  }

  #report(): void {
    const lastTransitionTime = new Date().toISOString();
    const ready = { type: 'Ready', status: this.isReady ? 'True' : 'False', lastTransitionTime };
    const status = { phase: 'Running', podIP: this.address, podIPs: [{ ip: this.address }], conditions: [ready] };
    this.#reports = this.#reports
      .then(() => this.#around.api.send('PATCH', `${this.#path}/status`, { status }))
      .catch((error: unknown) => this.#around.onIncident(String(error)));
  }
}
