/** The services of docker-compose.yml as processes of this machine: the same commands, with the same configuration, on loopback. */
import {
  chmodSync,
  chownSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { returnPorts, takeFreePorts } from '../../../harness/index.js';

import { TestProcess, type TestProcessOptions } from '../../../harness/test-process.js';
import { readComposeServices, volumesOf, writableTargetsOf } from './compose-file.js';
import { type Container, inContainer, ownerOfVolume, userOf } from './container.js';

/** The programs listen at these ports in their containers. */
const LISTENED = { coordinator: ['2281', '2888', '3888', '8180'], platform: ['8181', '8182'] };
const CONFIGURATION = '/etc/corral';

/** Maps each program of the image to its file in this build. */
const PROGRAMS = new Map([
  ['corral.cjs', 'apps/cli/bin/corral.js'],
  ['demo.cjs', 'apps/demo/dist/main.js'],
]);

/** The arguments for Node that do what a command line does in a container. */
function nodeArguments(words: readonly string[]): string[] {
  const [program, ...args] = words.slice(Math.max(0, words.indexOf('node')));
  return program === 'corral' ? ['apps/cli/bin/corral.js', ...args] : args.map((word) => PROGRAMS.get(word) ?? word);
}

/** A program that has ended. */
export interface Ended {
  readonly code: number | null;
  readonly text: string;
}

/** Runs the services as processes. Containers differ by their names, but these processes share a machine, so each gets its own ports. */
export class ComposeProject {
  readonly services = readComposeServices();
  readonly #directory = mkdtempSync(join(tmpdir(), 'corral-compose-'));
  readonly #ports = new Map<string, number>();
  readonly #running = new Map<string, TestProcess>();
  /** What all services have printed. */
  output = '';

  /** Creates a project, and reserves a free port of this machine for each `service:port`. */
  static async open(): Promise<ComposeProject> {
    const project = new ComposeProject();
    // The services do not run as root.
    chmodSync(project.#directory, 0o755);
    for (const name of project.services.keys()) {
      const listened = LISTENED[name.replace(/-\d$/, '') as keyof typeof LISTENED] ?? [];
      const taken = await takeFreePorts({ first: 24_000, last: 24_999 }, listened.length);
      listened.forEach((port, at) => project.#ports.set(`${name}:${port}`, taken[at] ?? 0));
    }
    return project;
  }

  /** The port at which a service is reached here. */
  port(service: string, port: string): number {
    const found = this.#ports.get(`${service}:${port}`);
    if (found === undefined) throw new Error(`${service}:${port} has no port here`);
    return found;
  }

  /** A file of `/etc/corral`, as a service sees it. */
  configuration(service: string, file: string): string {
    return readFileSync(join(this.#placeOf(service, CONFIGURATION), file), 'utf8');
  }

  /** Starts a service. */
  start(name: string): TestProcess {
    const { command, entrypoint = [] } = this.#service(name);
    this.#configure(name);
    const child = this.#spawn(name, nodeArguments([...entrypoint, ...command]), {
      environment: { ...this.#variables(name), ...this.#ownPorts(name) },
      onOutput: (text) => (this.output += text),
    });
    this.#running.set(name, child);
    return child;
  }

  /** Runs a command as `docker compose run` does. `environment` overrides the service's variables. */
  run(name: string, command: readonly string[], environment: Readonly<Record<string, string>> = {}): Promise<Ended> {
    const { entrypoint = ['node', `--env-file=${CONFIGURATION}/env`, 'corral.cjs'] } = this.#service(name);
    const options = { environment: { ...this.#variables(name), ...environment } };
    return endOf(this.#spawn(name, nodeArguments([...entrypoint, ...command]), options));
  }

  /** Runs the health check of a service. `own` is its port, where the operating system has chosen it. */
  health(name: string, own?: number): Promise<Ended> {
    const [kind, ...words] = this.#service(name).healthcheck?.test ?? [];
    if (kind !== 'CMD') throw new Error(`${name} has another kind of health check`);
    const local = nodeArguments(words).map((word) =>
      word.replace(/127\.0\.0\.1:(\d+)/, (_place, port: string) => `127.0.0.1:${own ?? this.port(name, port)}`),
    );
    // Docker runs a health check without the entry point.
    return endOf(this.#spawn(name, local, {}, false));
  }

  async kill(name: string): Promise<void> {
    await this.#running.get(name)?.kill();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.kill(name)));
    returnPorts([...this.#ports.values()]);
    rmSync(this.#directory, { recursive: true });
  }

  #service(name: string) {
    const service = this.services.get(name);
    if (service === undefined) throw new Error(`there is no service ${name}`);
    return service;
  }

  #variables(name: string): Record<string, string> {
    const { environment = {} } = this.#service(name);
    return Object.fromEntries(Object.entries(environment).map(([key, text]) => [key, this.#here(name, text)]));
  }

  #spawn(name: string, words: readonly string[], options: TestProcessOptions = {}, hasEntryPoint = true): TestProcess {
    // The addresses that `init` writes stay those of the containers, because `#configure` adapts them later.
    const args = words.map((word) => (/^--(config|data)-dir=/.test(word) ? word : this.#here(name, word)));
    const [command, ...rest] = inContainer(this.#containerOf(name, hasEntryPoint), args);
    return new TestProcess(command!, rest, options);
  }

  #containerOf(name: string, hasEntryPoint: boolean): Container {
    const service = this.#service(name);
    const { read_only: isReadOnly = false, tmpfs = [] } = service;
    return {
      root: join(this.#directory, 'root'),
      isReadOnly,
      hasTmpfs: tmpfs.some((each) => each.split(':')[0] === '/tmp'),
      volumes: writableTargetsOf(service).map((target) => ({
        path: this.#placeOf(name, target),
        owner: ownerOfVolume(target),
      })),
      user: userOf(service, hasEntryPoint),
    };
  }

  /**
   * Returns the local path of a container's directory. Each service has its own configuration directory, because that contains its ports.
   */
  #placeOf(service: string, target: string): string {
    if (target === CONFIGURATION) return join(this.#directory, 'etc', service);
    return join(this.#directory, volumesOf(this.#service(service)).get(target) ?? `${service}${target}`);
  }

  /** Copies the service's part of what `init` wrote, with the addresses, ports and directories of this machine. */
  #configure(service: string): void {
    const volume = volumesOf(this.#service(service)).get(CONFIGURATION);
    if (volume === undefined) return;
    const place = this.#placeOf(service, CONFIGURATION);
    cpSync(join(this.#directory, volume), place, { recursive: true });
    for (const file of readdirSync(place).filter((name) => /(yaml|env)$/.test(name))) {
      const text = readFileSync(join(place, file), 'utf8');
      writeFileSync(join(place, file), this.#here(service, text));
    }
    // A container mounts the files that `init` wrote, so the copies need the same owners and modes.
    for (const file of ['.', ...readdirSync(place)]) {
      const { gid, mode, uid } = statSync(join(this.#directory, volume, file));
      chownSync(join(place, file), uid, gid);
      chmodSync(join(place, file), mode);
    }
  }

  /** Rewrites a text that is meant for the container, so that it works on this machine. */
  #here(service: string, text: string): string {
    return text
      .replaceAll(/\b((?:coordinator|platform)-\d)((?::\d+)+)/g, (_place, other: string, ports: string) =>
        ['127.0.0.1', ...ports.split(':').flatMap((port) => (port === '' ? [] : this.port(other, port)))].join(':'),
      )
      .replaceAll(
        /^( +(?:tlsPort|port): )(\d+)$/gm,
        (_line, key: string, port: string) => `${key}${this.port(service, port)}`,
      )
      .replaceAll('0.0.0.0', '127.0.0.1')
      .replaceAll(/(?<=^|["'= ])(\/etc\/corral|\/data)\b/gm, (target) => this.#placeOf(service, target));
  }

  /** Returns the variables for the ports that the configuration leaves at their defaults. */
  #ownPorts(name: string): Readonly<Record<string, string>> {
    if (name === 'demo') return { DEMO_PORT: '0' };
    if (!name.startsWith('platform')) return {};
    return {
      CORRAL_PLATFORM_HTTP_PORT: String(this.port(name, '8181')),
      CORRAL_PLATFORM_GRPC_PORT: String(this.port(name, '8182')),
    };
  }
}

/** Reads the variables that `init` wrote. */
export const variablesOf = (text: string): Readonly<Record<string, string>> => parseEnv(text) as Record<string, string>;

async function endOf(child: TestProcess): Promise<Ended> {
  return { code: (await child.ended()).code, text: child.output };
}
