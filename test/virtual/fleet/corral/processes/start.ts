import { createServer } from 'node:http';
import { type Process, REPORTED_CHECK } from '../../world/process.js';
import type { Program } from '../../world/program.js';
import type { ProcessStart } from '../../world/scheduler.js';
import type { Servers } from '../servers.js';

/** A program does not wait longer than this for its goodbye. */
const CLOSE_MS_MAX = 3000;

export interface ConnectedStart extends ProcessStart {
  readonly servers: Servers;
  /** The URLs of the platforms, in the order in which the process tries them. */
  readonly urls: readonly string[];
}

/** The name of the check that a program reports itself. */
export const OWN_CHECK = 'self';

/** The fields of a registration that declare the check of a process. */
export function declaredCheckOf({ check }: Process) {
  if (check === 'reported') return { checks: [{ name: OWN_CHECK, kind: 'ttl' as const, ttlMs: REPORTED_CHECK.ttlMs }] };
  return check === undefined ? {} : { check: { kind: 'http' as const, ...(check !== 'default' && check) } };
}

/** Opens the port of a process for the probes of platforms. They also try instances without a check, when those have vanished. */
export function answerProbes(
  { host, process, world }: ConnectedStart,
  currentProgram: () => Program | undefined,
): void {
  const server = createServer((_request, response) =>
    response.writeHead(currentProgram()?.readiness === 'ok' ? 200 : 503).end(),
  );
  world.cluster.serve(server, process, host);
}

/** Ends a process when it has said goodbye, or has tried to for long enough. */
export function exitAfter({ exit, host, world }: ConnectedStart, program: Program, goodbye: Promise<unknown>): void {
  // A program that shuts down can no longer crash, but it runs its release until it exits.
  program.disarm();
  world.spawn(Promise.race([goodbye, host.clock.sleep(CLOSE_MS_MAX)]).then(() => program.terminate(exit)));
}
