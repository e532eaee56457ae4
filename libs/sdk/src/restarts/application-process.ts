import type { ConfigSnapshot } from '@corral/live-config';
import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { endsWithin } from '../lifecycle/background-work.js';
import { variablesOf } from '../variables/variables.js';
import { type Message, type Questions, type SentSnapshot, SUPERVISOR, type SupervisorInfo } from './messages.js';

/** The application limits its drain by its own options. This limit is for one whose event loop hangs. */
const DRAIN_MS_MAX = 600_000;
const HOOKS_MS_MAX = 30_000;

// eslint-disable-next-line @typescript-eslint/unbound-method -- The method is only left out.
export const toSend = ({ get: _get, masked: _masked, ...sent }: ConfigSnapshot): SentSnapshot => sent;

/** One start of the application: this same command line, with the variables of a release. */
export class ApplicationProcess {
  /** Resolves with the exit code, which for a signal is that of a shell. */
  readonly exited: Promise<number>;
  exitCode: number | undefined;
  /** Why the application has rejected the release on which it was started. */
  refusal: string | undefined;
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number | undefined, (answer: never) => void>();
  #lastId = 0;
  #hasSubscribed = false;

  constructor(release: ConfigSnapshot, processName: string) {
    const variables = variablesOf(release.values);
    const info: SupervisorInfo = { pid: process.pid, processName, variables: Object.keys(variables) };
    this.#child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
      env: { ...process.env, ...variables, [SUPERVISOR]: JSON.stringify(info) },
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
    });
    this.exited = new Promise<number>((resolve) => {
      this.#child.on('error', () => this.#child.pid === undefined && resolve(1));
      this.#child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal!]));
    }).then((code) => {
      this.exitCode = code;
      this.#forgetQuestions();
      return code;
    });
    this.#child.on('message', (message) => {
      const { body, corral, id } = Object(message) as Partial<Message>;
      if (corral === undefined) process.send?.(message);
      if (corral === 'answer') this.#waiting.get(id)?.(body as never);
      if (corral !== 'subscribed') return;
      this.#hasSubscribed = true;
      this.#forgetQuestions();
      void this.ask('apply', toSend(release)).then((verdict) => (this.refusal = verdict?.error));
    });
  }

  /** Resolves with `undefined` if the application has not subscribed yet, or has exited. */
  async ask<Name extends keyof Questions>(
    corral: Name,
    body: Parameters<Questions[Name]>[0],
  ): Promise<Awaited<ReturnType<Questions[Name]>> | undefined> {
    if (!this.#hasSubscribed || this.exitCode !== undefined) return undefined;
    const id = (this.#lastId += 1);
    this.#child.send({ corral, id, body } satisfies Message, () => undefined);
    return new Promise<never>((resolve) => this.#waiting.set(id, resolve)).finally(() => this.#waiting.delete(id));
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** The drain comes before the signal, because many applications have no handler for that. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number> {
    await endsWithin(DRAIN_MS_MAX, this.ask('drain', undefined));
    this.signal(signal);
    if (!(await endsWithin(HOOKS_MS_MAX, this.exited))) this.signal('SIGKILL');
    return this.exited;
  }

  #forgetQuestions(): void {
    for (const settle of this.#waiting.values()) settle(undefined as never);
  }
}
