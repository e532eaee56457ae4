/** The three members that a project runs against, and everything that a suite must stop at its end. */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { Client } from '@corral/client';
import { removeBuildDirectories } from '../../foreign/support/tools.js';
import {
  DEFAULT_PORT_RANGE,
  type ServerKind,
  ProcessEnsemble,
  returnPorts,
  takeFreePorts,
} from '../../../../harness/index.js';
import { repositoryRoot } from '../../../../harness/repository.js';
import { type Requirement, needsApache, needsCorral } from '../../../../harness/requirements.js';
import type { ProjectProcess } from './project-process.js';

export const PROJECTS_DIRECTORY = join(repositoryRoot(), 'test/ecosystem/programs/projects');

/** The timeout is long enough for a session to outlive an election on a busy machine. */
export const SESSION_TIMEOUT_MS = 30_000;

/** The setup may include downloads into an empty cache. */
export const SETUP_TIMEOUT_MS = 600_000;

const WAIT_MS_MAX = 150_000;
const POLL_MS = 500;

/** A run on Apache ZooKeeper shows whether a failure is Corral's. */
const KIND: ServerKind = process.env['CORRAL_PROJECTS_SERVER'] === 'apache' ? 'apache' : 'corral';

export const needsServer: Requirement = KIND === 'apache' ? needsApache : needsCorral;

/** `start` and `close` must be called. */
export class Stage {
  readonly #processes: ProjectProcess[] = [];
  readonly #ports: number[] = [];
  #ensemble: ProcessEnsemble | undefined;

  async start(): Promise<void> {
    this.#ensemble = await ProcessEnsemble.start({ kinds: [KIND, KIND, KIND] });
  }

  get ensemble(): ProcessEnsemble {
    if (this.#ensemble === undefined) throw new Error('the ensemble has not started');
    return this.#ensemble;
  }

  get connectString(): string {
    return this.ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join(',');
  }

  /** Runs the step in a session of its own. */
  async withClient<T>(step: (client: Client) => Promise<T>): Promise<T> {
    const options = { connect: this.connectString, sessionTimeoutMs: SESSION_TIMEOUT_MS };
    const client = await this.eventually(() => Client.connect(options));
    try {
      return await step(client);
    } finally {
      await client.close();
    }
  }

  /** Kills the process at `close`. */
  own(started: ProjectProcess): ProjectProcess {
    this.#processes.push(started);
    return started;
  }

  /** Free ports, reserved until `close`. */
  async takePorts(count: number): Promise<number[]> {
    const ports = await takeFreePorts(DEFAULT_PORT_RANGE, count);
    this.#ports.push(...ports);
    return ports;
  }

  /** Waits until a member leads, and returns its id. */
  leader(): Promise<number> {
    return this.eventually(() => this.ensemble.leader());
  }

  /** Kills the leader with SIGKILL and returns its id, without waiting for the election. */
  async killLeader(): Promise<number> {
    const id = await this.leader();
    await this.ensemble.stopMember(id, 'SIGKILL');
    return id;
  }

  /** Repeats the step until it no longer throws. At the time limit, its error includes the programs' logs. */
  async eventually<T>(step: () => Promise<T>, timeoutMs = WAIT_MS_MAX): Promise<T> {
    const deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (performance.now() > deadlineMs) {
          throw new Error([String(error), ...this.#processes.map(({ log }) => log)].join('\n----\n'), { cause: error });
        }
      }
      await delay(POLL_MS);
    }
  }

  /** Repeats a command until its result is the expected one. */
  async expectAnswer(program: ProjectProcess, command: string, expected: unknown, timeoutMs?: number): Promise<void> {
    await this.eventually(async () => expect(await program.ask(command)).toEqual(expected), timeoutMs);
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.kill()));
    await this.#ensemble?.stop();
    returnPorts(this.#ports);
    removeBuildDirectories();
  }
}
