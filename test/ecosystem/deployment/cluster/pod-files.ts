/** The volumes of a pod, in a folder that stands for its root directory. */
import { mkdirSync, mkdtempSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ApiClient } from './api-client.js';
import type { DataObject, PodObject, VolumeSource } from './objects.js';

type Files = Record<string, string | Buffer>;

/** Every container has this folder to itself. */
const SHARED_MEMORY = '/dev/shm';

export class PodFiles {
  readonly #api: ApiClient;
  readonly #pod: PodObject;
  readonly #directory: string;
  readonly #root: string;
  readonly #paths: RegExp;
  /** The token stays the same when other files of its volume change. */
  #token: string | undefined;
  #writes: Promise<void> = Promise.resolve();

  constructor(api: ApiClient, pod: PodObject, directory: string) {
    this.#api = api;
    this.#pod = pod;
    this.#directory = directory;
    this.#root = join(directory, 'pods', pod.metadata.uid);
    const paths = [SHARED_MEMORY, ...(pod.spec.containers[0].volumeMounts ?? []).map(({ mountPath }) => mountPath)];
    this.#paths = new RegExp(`(?<![\\w./-])(?:${paths.join('|')})(?![\\w-])`, 'g');
    mkdirSync(this.#root + SHARED_MEMORY, { recursive: true });
  }

  get token(): string | undefined {
    return this.#token;
  }

  /** Moves the container's paths in a text to where the files really are. */
  localize(text: string): string {
    return text.replace(this.#paths, (path) => this.#root + path);
  }

  /** Writes all volumes as the API server has them now. */
  mount(): Promise<void> {
    return (this.#writes = this.#writes.then(() => this.#mount()));
  }

  async rotateToken(): Promise<void> {
    await this.#writes;
    this.#token = undefined;
    await this.mount();
  }

  async secret(name: string): Promise<Record<string, Buffer>> {
    const entries = Object.entries(await this.#dataOf('secrets', name));
    return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64')]));
  }

  async #mount(): Promise<void> {
    const { containers, volumes = [] } = this.#pod.spec;
    for (const { mountPath, name } of containers[0].volumeMounts ?? []) {
      const volume = volumes.find((each) => each.name === name)!;
      const folder = this.#root + mountPath;
      if (volume.persistentVolumeClaim === undefined) {
        const files: Files = {};
        for (const source of volume.projected?.sources ?? [volume]) Object.assign(files, await this.#filesOf(source));
        swapFiles(folder, files);
      } else {
        const claim = join(this.#directory, 'claims', volume.persistentVolumeClaim.claimName);
        mkdirSync(claim, { recursive: true });
        replaceLink(claim, folder);
      }
    }
  }

  async #filesOf({ configMap, secret, serviceAccountToken }: VolumeSource): Promise<Files> {
    if (secret !== undefined) return this.secret(secret.secretName);
    if (serviceAccountToken !== undefined)
      return { [serviceAccountToken.path]: (this.#token ??= await this.#requestToken(serviceAccountToken)) };
    const entries = configMap === undefined ? [] : Object.entries(await this.#dataOf('configmaps', configMap.name));
    return Object.fromEntries(entries.map(([name, text]) => [name, this.localize(text)]));
  }

  async #dataOf(kind: string, name: string): Promise<Readonly<Record<string, string>>> {
    const { namespace } = this.#pod.metadata;
    const found = await this.#api.send<DataObject>('GET', `/api/v1/namespaces/${namespace}/${kind}/${name}`);
    if (found === undefined) throw new Error(`pod ${this.#pod.metadata.name} needs ${kind}/${name}, which is missing`);
    return found.data ?? {};
  }

  async #requestToken({
    audience,
    expirationSeconds,
  }: NonNullable<VolumeSource['serviceAccountToken']>): Promise<string> {
    const { name, namespace, uid } = this.#pod.metadata;
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name, uid };
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${this.#pod.spec.serviceAccountName}/token`;
    const spec = { audiences: audience === undefined ? [] : [audience], expirationSeconds, boundObjectRef };
    return (await this.#api.send<{ status: { token: string } }>('POST', path, { spec }))!.status.token;
  }
}

/** Replaces all files at once, as the kubelet does: each is a link through `..data`, and only that link changes. */
function swapFiles(folder: string, files: Files): void {
  mkdirSync(folder, { recursive: true });
  const version = mkdtempSync(join(folder, '..version-'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(version, name), content);
  replaceLink(basename(version), join(folder, '..data'));
  const present = readdirSync(folder);
  for (const name of Object.keys(files)) if (!present.includes(name)) symlinkSync(`..data/${name}`, join(folder, name));
}

function replaceLink(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, `${path}.new`);
  renameSync(`${path}.new`, path);
}
