/** One run of a container: its process, its probes and its termination. */
import { execFile } from 'node:child_process';
import http from 'node:http';
import https from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { type ProcessEnd, TestProcess } from '../../../harness/test-process.js';
import { type ContainerSpec, portOf, type Probe } from './objects.js';

export interface Launch {
  readonly spec: ContainerSpec;
  readonly words: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly address: string;
  readonly graceSeconds: number;
  onReady(isReady: boolean): void;
  /** Called when Kubernetes has to use force. */
  onIncident(text: string): void;
}

export class Container {
  readonly process: TestProcess;
  readonly #launch: Launch;
  readonly #probing = new AbortController();
  #terminated: Promise<void> | undefined;

  constructor(launch: Launch) {
    const { cwd, env, words } = launch;
    this.#launch = launch;
    this.process = new TestProcess(words[0]!, words.slice(1), { cwd, env, detached: true });
    this.process.child.once('exit', () => {
      this.#probing.abort();
      launch.onReady(false);
      killGroup(this.process.pid);
    });
    this.#probe().catch((error: unknown) => this.#probing.signal.aborted || launch.onIncident(String(error)));
  }

  /** Runs a command beside the container's process, as `kubectl exec --stdin` does with a file as its input. */
  execute(command: string, inputFile: string): TestProcess {
    const { cwd, env } = this.#launch;
    return new TestProcess('sh', ['-c', `cat "$0" | ${command}`, inputFile], { cwd, env });
  }

  ended(): Promise<ProcessEnd> {
    return this.process.ended();
  }

  /** Runs the hook `preStop`, sends SIGTERM, and kills the container when the grace period is over. */
  terminate(graceSeconds = this.#launch.graceSeconds): Promise<void> {
    return (this.#terminated ??= this.#terminate(graceSeconds));
  }

  async #terminate(graceSeconds: number): Promise<void> {
    this.#probing.abort();
    const deadline = setTimeout(() => {
      this.#launch.onIncident(`was killed after its grace period of ${graceSeconds} s`);
      this.process.signal('SIGKILL');
    }, graceSeconds * 1000);
    const hook = this.#launch.spec.lifecycle?.preStop?.exec;
    if (hook !== undefined) await this.#exec(hook.command, graceSeconds);
    await this.process.stop();
    clearTimeout(deadline);
  }

  async #probe(): Promise<void> {
    const { livenessProbe, readinessProbe, startupProbe } = this.#launch.spec;
    if (startupProbe !== undefined) {
      for await (const hasPassed of this.#verdicts(startupProbe)) {
        if (hasPassed) break;
        return this.#fail('startup');
      }
    }
    const followReadiness = async (): Promise<void> => {
      if (readinessProbe === undefined) return this.#launch.onReady(true);
      for await (const hasPassed of this.#verdicts(readinessProbe)) this.#launch.onReady(hasPassed);
    };
    const followLiveness = async (): Promise<void> => {
      if (livenessProbe === undefined) return;
      for await (const hasPassed of this.#verdicts(livenessProbe)) if (!hasPassed) return this.#fail('liveness');
    };
    await Promise.all([followReadiness(), followLiveness()]);
  }

  #fail(probe: string): Promise<void> {
    this.#launch.onIncident(`failed its ${probe} probe`);
    return this.terminate();
  }

  /** Yields `true` for each success, and `false` for each failure from the threshold on. */
  async *#verdicts(probe: Probe): AsyncGenerator<boolean> {
    const { signal } = this.#probing;
    await delay((probe.initialDelaySeconds ?? 0) * 1000, undefined, { signal });
    for (let failures = 0; ;) {
      const nextAtMs = performance.now() + probe.periodSeconds * 1000;
      const hasPassed = await (probe.exec ? this.#exec(probe.exec.command, probe.timeoutSeconds) : this.#get(probe));
      signal.throwIfAborted();
      failures = hasPassed ? 0 : failures + 1;
      if (hasPassed || failures >= probe.failureThreshold) yield hasPassed;
      await delay(Math.max(0, nextAtMs - performance.now()), undefined, { signal });
    }
  }

  #exec([program, ...args]: readonly string[], timeoutSeconds: number): Promise<boolean> {
    const { cwd, env } = this.#launch;
    return new Promise((resolve) => {
      execFile(program!, args, { cwd, env, timeout: timeoutSeconds * 1000 }, (error) => resolve(error === null));
    });
  }

  /** Like the kubelet, it opens a new connection for each probe, and does not verify certificates. */
  #get({ httpGet, timeoutSeconds }: Probe): Promise<boolean> {
    const { path, port, scheme } = httpGet!;
    const options = {
      host: this.#launch.address,
      port: portOf(this.#launch.spec, port),
      path,
      headers: { 'user-agent': 'kube-probe/1.34', accept: '*/*' },
      agent: false,
      rejectUnauthorized: false,
      signal: AbortSignal.timeout(timeoutSeconds * 1000),
    };
    return new Promise((resolve) => {
      const probe = (scheme === 'HTTPS' ? https : http).get(options, (answer) => {
        answer.on('error', () => undefined).resume();
        resolve(answer.statusCode! < 400);
      });
      probe.on('error', () => resolve(false));
    });
  }
}

/** The other processes of a container end with its first one. */
function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group has no process left.
  }
}
