/** An empty project outside the repository, with Corral from its tarballs. */
import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '../../harness/repository.js';
import { inheritedEnvironment, TestProcess } from '../../harness/test-process.js';

const run = promisify(execFile);
const TSC = join(repositoryRoot(), 'node_modules/typescript/bin/tsc');

const environment = inheritedEnvironment();

/** Packs the built repository into a folder, as a release does, and returns the tarballs. */
export function packRepository(
  into: string,
  option: '--pack' | '--pack-client' | '--pack-nest' | '--pack-sdk' = '--pack',
): string[] {
  const release = join(repositoryRoot(), 'config/release/release.js');
  return execFileSync(process.execPath, [release, option, into], { env: environment, encoding: 'utf8' })
    .trim()
    .split('\n');
}

/** The folder of a package, such as `live-config`, by its tarball. */
export const packageOf = (tarball: string): string => /^corral-(.+)-\d+\.\d+/.exec(basename(tarball))![1]!;

/** The options of a new NestJS project; `skipLibCheck` is off, so that Corral's own types are checked as well. */
const COMPILER_OPTIONS = {
  target: 'es2023',
  strict: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  types: ['node'],
  rootDir: 'src',
  outDir: 'dist',
};

export interface ProjectOptions {
  readonly type: 'commonjs' | 'module';
  readonly tarballs: readonly string[];
  /** Other packages, with their versions. */
  readonly npm: Readonly<Record<string, string>>;
}

export class Project {
  readonly folder: string;
  readonly #options: ProjectOptions;

  constructor(folder: string, options: ProjectOptions) {
    this.folder = folder;
    this.#options = options;
  }

  /** Writes package.json and installs what it names. */
  async install(): Promise<void> {
    const { type, tarballs, npm } = this.#options;
    const corral = tarballs.map((file) => [`@corral/${packageOf(file)}`, `file:${file}`]);
    mkdirSync(join(this.folder, 'src'), { recursive: true });
    this.#write('package.json', { private: true, type, dependencies: { ...Object.fromEntries(corral), ...npm } });
    await this.run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error']);
  }

  /** Compiles the given programs, by their names without `.ts`. @throws Error with what the compiler reports */
  async compile(programs: Readonly<Record<string, string>>): Promise<void> {
    // The CommonJS project has the long-standing settings of Nest's starter, with which a package is found by `main` and `types`.
    const resolution =
      this.#options.type === 'commonjs'
        ? { module: 'commonjs', moduleResolution: 'node10' }
        : { module: 'nodenext', moduleResolution: 'nodenext' };
    this.#write('tsconfig.json', { compilerOptions: { ...COMPILER_OPTIONS, ...resolution }, include: ['src'] });
    for (const [name, text] of Object.entries(programs)) writeFileSync(join(this.folder, `src/${name}.ts`), text);
    await this.run(process.execPath, [TSC, '-p', '.']);
  }

  /** Runs a command of an installed package to its end, and resolves with what it prints. @throws Error if it fails */
  command(name: string, ...args: string[]): Promise<string> {
    return this.run(join(this.folder, 'node_modules/.bin', name), args);
  }

  /** Starts a command of an installed package, or a compiled program (`dist/x.js`). */
  start(file: string, ...args: string[]): TestProcess {
    return this.#spawn(process.execPath, [join(this.folder, file), ...args]);
  }

  /** Starts a command as a shell does: pnpm installs shell scripts, not links. */
  startCommand(name: string, ...args: string[]): TestProcess {
    return this.#spawn(join(this.folder, 'node_modules/.bin', name), args);
  }

  #spawn(program: string, args: readonly string[]): TestProcess {
    return new TestProcess(program, args, { cwd: this.folder, environment: { NO_COLOR: '1' } });
  }

  /** Runs a program in the project to its end, and resolves with what it prints. @throws Error if it fails */
  async run(program: string, args: readonly string[]): Promise<string> {
    try {
      const { stdout } = await run(program, args, { cwd: this.folder, env: environment, maxBuffer: 64 << 20 });
      return stdout;
    } catch (error) {
      const { stdout, stderr } = error as { stdout: string; stderr: string };
      throw new Error(`${basename(program)} ${args.join(' ')} failed:\n${stdout}${stderr}`, { cause: error });
    }
  }

  #write(file: string, json: unknown): void {
    writeFileSync(join(this.folder, file), JSON.stringify(json, undefined, 2));
  }
}
