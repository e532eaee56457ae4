import { FakeProcess } from '../../../contract/cli/fake-process.js';
import { describeProcess, hostNameOf, type Process, serviceOf } from '../../world/process.js';
import { Program } from '../../world/program.js';
import { PROFILE } from '../../world/release.js';
import type { Launched } from '../../world/scheduler.js';
import { startCommand } from '../command.js';
import { NAMESPACE } from '../servers.js';
import { answerProbes, type ConnectedStart } from './start.js';

const BOOT_MS = 400;
const CALLER_ADDRESS = '127.0.1.8';
/** `corral run` calls a program unhealthy after three failed checks. */
const DETECTION_CHECKS = 3;
/** The manual prescribes a fixed drain time for calls that take longer than the default one. */
const DEFAULT_DRAIN_MS = 5000;

/** The real `corral run` with a simulated program, which gets its configuration in variables and is restarted for each change. */
export function startRun(start: ConnectedStart): Launched {
  const { dice, exit, host, process, servers, world } = start;
  const { clock } = world.cluster;
  let running: { readonly program: Program; readonly child: FakeProcess } | undefined;

  const startProgram = (command: readonly string[], env: NodeJS.ProcessEnv): FakeProcess => {
    const child = new FakeProcess(command, env, clock);
    if (host.hasCrashed) return child;
    const effects = { crash: () => child.exitWith(1, 'out of memory'), healthChanged: () => undefined };
    const program = new Program(world, process, effects, DETECTION_CHECKS * process.ownCheckMs);
    const values = { own: env['OWN'], defaults: env['DEFAULTS'] };
    const objection = process.subscribes ? program.objection(values) : undefined;
    running = { program, child };
    Object.defineProperty(child, 'peers', {
      get: () => Array.from({ length: program.connectionCount }, () => CALLER_ADDRESS),
    });
    child.handlers.SIGTERM = () => {
      program.disarm();
      program.terminate(() => child.exitWith(0));
    };
    void child.exited.then(() => program.end());
    if (objection !== undefined) child.exitWith(1, objection);
    else if (process.subscribes) program.run(values);
    clock.setTimeout(() => program.listen(), BOOT_MS);
    return child;
  };
  const check = async (): Promise<void> => {
    const readiness = running?.program.readiness ?? 'refused';
    if (readiness !== 'ok')
      throw new Error(readiness === 'refused' ? 'connect ECONNREFUSED' : 'answered with status 503');
  };
  if (process.registers) answerProbes(start, () => running?.program);
  const command = startCommand(servers, host, dice, {
    words: ['run', ...flagsOf(process)],
    isDirect: process.transport === 'run-direct',
    program: { name: 'app', start: startProgram, check },
  });
  void command.exited.then((code) => {
    if (host.hasCrashed) return;
    world.log(`  ${describeProcess(process)} exits with ${code}`);
    if (process.leavingAtMs === Infinity) process.hasGivenUp = true;
    // The supervisor says goodbye whenever it ends by itself, also after a crash of its program.
    const sinceProgramEndMs = clock.nowMs() - (running?.child.endedAtMs ?? clock.nowMs());
    process.leavingAtMs = Math.min(process.leavingAtMs, world.nowMs - sinceProgramEndMs);
    exit();
  });

  return {
    get program() {
      return running?.program;
    },
    stop: () => command.signal('SIGTERM'),
  };
}

function flagsOf(process: Process): string[] {
  const { address, application, habits, labels, name, ownCheckMs, port, version } = process;
  const flags = ['--id', name, '--host', hostNameOf(process), '--port', String(port)];
  flags.push('--check', '/health', '--check-interval', String(ownCheckMs));
  if (process.registers) {
    flags.push('--service', serviceOf(application), '--address', address, '--instance-version', version);
    if (habits.callMs > DEFAULT_DRAIN_MS) flags.push('--drain', '15s');
  }
  if (process.subscribes) {
    flags.push('--config', `${NAMESPACE}/${application}`, '--env');
    for (const [key, value] of Object.entries(labels)) flags.push('--label', `${key}=${value}`);
    if (process.hasProfile) flags.push('--profile', PROFILE);
  }
  return flags;
}
