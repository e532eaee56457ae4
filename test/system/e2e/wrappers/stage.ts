/** A server with one release, and the ways to start a program on it. */
import { expect } from '@jest/globals';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestProcess, type TestProcessOptions } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { ANY_PORTS, PlatformProcess } from '../platform/platform-process.js';

const CORRAL = join(repositoryRoot(), 'apps/cli/dist/bundle/corral.cjs');
export const RESTART = ['--import', '@corral/sdk/restart'];
export const RUN = [CORRAL, 'run', '--config', 'shop/api', '--env', '--', process.execPath];
export const PORTS = { first: 28_750, last: 28_799 };

/** The end of a program that waits for a signal. */
export const WAITS = `setInterval(() => {}, 1000); console.log('ready');`;
/** A program that a second signal would end in its cleanup. */
export const cleansUp = (signal: string): string =>
  `process.once('${signal}', () => setTimeout(() => (console.log('clean'), process.exit(4)), 700)); ${WAITS}`;

/** Makes a folder whose packages are those of the repository. */
function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'corral-wrappers-'));
  symlinkSync(join(repositoryRoot(), 'node_modules'), join(folder, 'node_modules'));
  return folder;
}

export class WrapperStage {
  readonly folder: string;
  readonly #server: PlatformProcess;

  private constructor(folder: string, server: PlatformProcess) {
    this.folder = folder;
    this.#server = server;
  }

  /** Starts a server in the folder of the programs, and releases `GREETING=hello`. */
  static async start(directory = newFolder()): Promise<WrapperStage> {
    const settings = 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n';
    writeFileSync(join(directory, 'corral.yaml'), settings);
    const start = { mainFile: CORRAL, commandLine: ['serve', 'corral.yaml'], directory, environment: ANY_PORTS };
    const stage = new WrapperStage(directory, await PlatformProcess.start(start));
    await stage.set('GREETING=hello');
    return stage;
  }

  /** The environment of a program that gets its variable from Corral. */
  get variables(): NodeJS.ProcessEnv {
    return { CORRAL_URL: this.#server.url, CORRAL_CONFIG: 'shop/api' };
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.folder, name), text);
  }

  /** Starts Node.js without Corral, and with the variable in its environment. */
  plain(args: readonly string[], options: TestProcessOptions = {}): TestProcess {
    return this.#node(args, { GREETING: 'hello' }, options);
  }

  /** Starts Node.js with the address of Corral, and without the variable. */
  wrapped(args: readonly string[], options: TestProcessOptions = {}): TestProcess {
    return this.#node(args, this.variables, options);
  }

  /** Runs a program plainly and through a wrapper, acts on both alike, and returns the outcome that they must share. */
  async compare(wrapper: string[], code: string, act: (program: TestProcess) => unknown): Promise<object> {
    this.write('main.cjs', code);
    const options = { detached: true, stdio: 'pipe' } as const;
    const both = [this.plain(['main.cjs', 'a b'], options), this.wrapped([...wrapper, 'main.cjs', 'a b'], options)];
    const [plain, wrapped] = await Promise.all(
      both.map(async (program) => {
        await program.untilOutput(/ready/);
        await act(program);
        return outcomeOf(program);
      }),
    );
    expect(wrapped).toEqual(plain);
    return plain!;
  }

  async set(assignment: string): Promise<void> {
    const command = this.wrapped([CORRAL, 'config', 'set', 'shop/api', assignment]);
    if ((await command.ended()).code !== 0) throw new Error(command.output);
  }

  /** Stops the server, and removes the folder. */
  async stop(): Promise<void> {
    await this.#server.stop();
    rmSync(this.folder, { recursive: true });
  }

  #node(args: readonly string[], variables: NodeJS.ProcessEnv, options: TestProcessOptions): TestProcess {
    const environment = { ...variables, ...options.environment };
    return new TestProcess(process.execPath, args, { cwd: this.folder, ...options, environment });
  }
}

/** What the one who has started a program sees of it. */
export async function outcomeOf(program: TestProcess): Promise<object> {
  return { ...(await program.ended()), stdout: program.stdout };
}
