/** A container of the image without a container engine: on a virtual host, with a root directory that cannot be written. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltImage } from './build-image.js';
import type { VirtualHost } from './virtual-network.js';

/** What the Dockerfile says about running the image. */
function readStage(stage: string) {
  const text = stage.replaceAll('\\\n', ' ');
  const instruction = (name: string): string => new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1] ?? '';
  const list = (name: string): string[] => JSON.parse(instruction(name)) as string[];
  return {
    environment: Object.fromEntries(
      Array.from(instruction('ENV').matchAll(/(\w+)=(\S+)/g), ([, key, value]) => [key, value]),
    ) as Record<string, string>,
    entryPoint: list('ENTRYPOINT'),
    command: list('CMD'),
    healthCommand: /CMD (.*)$/.exec(instruction('HEALTHCHECK'))?.[1] ?? '',
    volumes: list('VOLUME'),
  };
}

/** What `docker run` is told. */
export interface ContainerOptions {
  readonly environment?: Readonly<Record<string, string>>;
  readonly command?: readonly string[];
  readonly entrypoint?: readonly string[] | undefined;
  /** The user and group to start as; root by default. */
  readonly user?: number;
  /** Directories of this machine by their place in the container. */
  readonly volumes?: Readonly<Record<string, string>>;
}

export class Container {
  readonly #host: VirtualHost;
  readonly #root: string;
  readonly #environment: readonly string[];
  readonly #image: ReturnType<typeof readStage>;
  readonly #command: readonly string[];
  readonly #user: string;

  constructor(image: BuiltImage, host: VirtualHost, directory: string, options: ContainerOptions = {}) {
    this.#host = host;
    this.#image = readStage(image.stage);
    this.#root = join(directory, `root-${host.name}`);
    this.#command = [...(options.entrypoint ?? this.#image.entryPoint), ...(options.command ?? this.#image.command)];
    this.#user = `${options.user ?? 0}:${options.user ?? 0}`;
    const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
    const environment = { PATH: path, ...this.#image.environment, ...options.environment };
    this.#environment = Object.entries(environment).map(([key, value]) => `${key}=${value}`);
    const unnamed = this.#image.volumes.map((place) => [place, join(directory, `volume-${host.name}${place}`)]);
    this.#makeRoot(image.root, { ...Object.fromEntries(unnamed), ...options.volumes } as Record<string, string>);
  }

  #makeRoot(image: string, volumes: Readonly<Record<string, string>>): void {
    const mounts = Object.entries(volumes).map(([place, directory]) => {
      mkdirSync(directory, { recursive: true });
      // Engines make the places of volumes, too.
      mkdirSync(join(image, place), { recursive: true });
      return `mount --bind '${directory}' "$root${place}"`;
    });
    mkdirSync(this.#root, { recursive: true });
    const script = `set -e; root=$1
      mount --bind '${image}' "$root"; mount -o remount,bind,ro "$root"
      mount --rbind /proc "$root/proc"; mount --rbind /dev "$root/dev"; mount --bind /etc/hosts "$root/etc/hosts"
      ${mounts.join('\n')}`;
    this.#host.execute(['sh', '-c', script, 'sh', this.#root]);
  }

  #inside(command: readonly string[]): string[] {
    return [
      'chroot',
      `--userspec=${this.#user}`,
      this.#root,
      'env',
      '-i',
      ...this.#environment,
      'sh',
      '-c',
      'cd /corral; exec "$@"',
      'sh',
      ...command,
    ];
  }

  /** Starts the entry point with the command. */
  start(): ReturnType<VirtualHost['start']> {
    return this.#host.start(this.#inside(this.#command));
  }

  /** Like `docker exec`. */
  execute(command: readonly string[]): string {
    return this.#host.execute(this.#inside(command));
  }

  /** Runs the image's health check; throws while the container is ill. */
  health(): string {
    return this.execute(['sh', '-c', this.#image.healthCommand]);
  }
}
