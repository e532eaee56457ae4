import { decodeRecord, encodeRecord } from '@corral/primitives';
import { readIfExists, writeNew } from '@corral/run';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { DriverContext } from '../../../driver.js';
import { runTool } from '../../../tools/run-tool.js';
import type { DataDirectory } from '../data/data-directory.js';
import { withAssignments } from './auto-conf.js';
import { groupAssignments, type GroupValues, groupValuesOf } from './group-values.js';

const VALIDATE_MS_MAX = 10_000;

interface StoredSettings {
  /** The newest release that was accepted. */
  readonly wanted?: GroupValues;
  /** The values with which the server last started. */
  readonly started?: GroupValues;
  /** Why the server did not start with `wanted`. While this is set, `started` is in force. */
  readonly failure?: string;
}

/** Keeps the group's settings in a server's files. Some values, such as a missing library, pass every check and fail only at a start. */
export class SettingsKeeper {
  readonly #data: DataDirectory;
  readonly #context: DriverContext;

  constructor(data: DataDirectory, context: DriverContext) {
    this.#data = data;
    this.#context = context;
  }

  get #stored(): StoredSettings {
    if (this.#data.options.groupSettings === undefined) return {};
    return decodeRecord<StoredSettings>(readIfExists(this.#data.sibling('settings')) ?? '') ?? {};
  }

  #store(change: StoredSettings): void {
    this.#data.writeSibling('settings', encodeRecord({ ...this.#stored, ...change }));
  }

  /** Why the server does not run with the newest release. */
  get problem(): string | undefined {
    const { failure } = this.#stored;
    const scope = this.#data.options.groupSettings ?? '';
    return (
      failure &&
      `it has returned to the settings of its last start; correct or roll back ${scope}, with which ${failure}`
    );
  }

  /** Has PostgreSQL parse the values alone, so that the check needs neither a running server nor any data. @throws what is wrong */
  async validate(tree: object): Promise<void> {
    const data = this.#data;
    const text = withAssignments('', groupValuesOf(tree, this.#context.synchronousCount));
    const directory = mkdtempSync(join(tmpdir(), 'corral-settings-'));
    try {
      chmodSync(directory, 0o711);
      for (const [name, content] of Object.entries({ 'postgresql.conf': text, 'postgresql.auto.conf': '' }))
        writeNew(join(directory, name), content, { mode: 0o600, isDurable: false, owner: data.owner });
      const tool = data.tool('postgres', '-C', 'work_mem', '-D', directory, '-c', 'log_line_prefix=');
      await runTool(tool, AbortSignal.timeout(VALIDATE_MS_MAX));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }

  accept(tree: object): void {
    const wanted = groupValuesOf(tree, this.#context.synchronousCount);
    if (!isDeepStrictEqual(wanted, this.#stored.wanted)) this.#store({ wanted, failure: undefined });
  }

  /** Writes the values that are in force, and returns whether the file has changed. */
  write(): boolean {
    const { failure, started = {}, wanted } = this.#stored;
    return wanted !== undefined && this.#assign(failure === undefined ? wanted : started);
  }

  #assign(values: GroupValues): boolean {
    const data = this.#data;
    return data.assign(groupAssignments(values, data.autoConf, data.options.settings));
  }

  /**
   * Resolves with the values that have started. A server may have reloaded good values for months since its last start, so the first
   * attempt keeps those, and takes back only the settings that a reload may not have tried.
   */
  async #startWithFallback(
    wanted: GroupValues,
    started: GroupValues,
    launch: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<GroupValues> {
    const described = await runTool(this.#data.tool('postgres', '--describe-config'), signal);
    const atStart = new Set(described.toLowerCase().match(/^\S+(?=\tpostmaster\t)/gm));
    const mixed = Object.fromEntries([
      ...Object.entries(wanted).filter(([name]) => !atStart.has(name)),
      ...Object.entries(started).filter(([name]) => atStart.has(name)),
    ]);
    if (
      this.#assign(mixed) &&
      (await launch().then(
        () => true,
        () => false,
      ))
    )
      return mixed;
    signal.throwIfAborted();
    this.#assign(started);
    await launch();
    return started;
  }

  /** Starts the server with the newest release, or else with the last values that started. Only if those succeed is the release at fault. */
  async start(launch: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { started = {}, wanted } = this.#stored;
    if (wanted === undefined) return launch();
    this.#assign(wanted);
    try {
      await launch();
    } catch (error) {
      if (signal.aborted || isDeepStrictEqual(wanted, started)) throw error;
      this.#store({ started: await this.#startWithFallback(wanted, started, launch, signal) });
      const failure = (error as Error).message;
      this.#context.logger('error', 'returned to the settings of the last start', { error: failure });
      // A rollback may have arrived during the start.
      if (isDeepStrictEqual(wanted, this.#stored.wanted)) this.#store({ failure });
      return;
    }
    this.#store({ started: wanted, failure: undefined });
  }
}
