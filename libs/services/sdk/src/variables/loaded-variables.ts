/** What `@corral/sdk/env` or a supervisor has loaded. The file imports no code of Corral, because it runs before the application. */
import type { ReleaseNumbers } from '@corral/live-config/internal';
import { relative } from 'node:path';
import type { Variables } from './variables.js';

/** The state is global, because a bundler may give a program several copies of this module. */
const LOADED = Symbol.for('corral:loaded-variables');

/** This variable is set in the process that reads the variables for `@corral/sdk/env`. */
export const READER = 'CORRAL_READS_VARIABLES';

/** This variable lists those that have come from a release, so that a child process does not take them for its deployment's. */
export const FROM_RELEASE = 'CORRAL_LOADED_VARIABLES';

/** Returns the environment without the variables that have come from a release. */
export function ownVariables(loaded = process.env[FROM_RELEASE]?.split(',') ?? []): Record<string, string | undefined> {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !loaded.includes(name)));
}

/** pm2 runs every program through a file of its own. */
const PM2_CONTAINER = /\bProcessContainer\w*\.js$/;
/** These parts of a path differ between deployments: an extension, which is optional, and a word with a digit, such as a date or a hash. */
const INCIDENTAL = /\.[cm]?[jt]s$|\W?\w*\d\w*/g;

/** Names what this process runs: its main file, with a subcommand such as `migrate`. Other arguments differ by replica, or are secret. */
export function ownProgram(): string {
  const [, main, command = ''] = process.argv;
  if (main === undefined) return 'node';
  const file = (PM2_CONTAINER.test(main) && process.env['pm_exec_path']) || main;
  const path = `./${relative('.', file)}`.replaceAll(INCIDENTAL, '');
  const name = /^(--)?[a-z][a-zA-Z_:-]{0,23}$/.test(command) ? `${path}+${command}` : path;
  return name.replaceAll(/[^\w./+-]/g, '_').slice(-100);
}

export interface LoadedVariables {
  /** The values are absent in the local mode, in which they never change. */
  readonly values?: Variables | undefined;
  /** The variables that the process has been given by others than Corral. They win over a release. */
  readonly own?: Readonly<Record<string, string | undefined>>;
  /** What `ownProgram` returned before the application could change the working directory. */
  readonly program?: string;
  /** Tells `/env` that the process now reports its own end. @throws Error if the process must start again on other variables */
  readonly onSubscribed?: ((given: ReleaseNumbers) => void) | undefined;
}

export const loadedVariables = (): LoadedVariables | undefined =>
  Reflect.get(globalThis, LOADED) as LoadedVariables | undefined;

export function setLoadedVariables(loaded: LoadedVariables | undefined): void {
  Reflect.set(globalThis, LOADED, loaded);
}
