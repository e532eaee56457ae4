import { FakeProcess } from '../../../../contract/cli/fake-process.js';
import { TestCommand } from '../../../../contract/cli/test-command.js';
import { describeProcess } from '../../truth/truth.js';
import { Program } from '../program.js';
import { NAMESPACE } from '../world.js';
import type { Subscriber, SubscriberStart } from './subscriber.js';

const BOOT_MS = 400;
const CHECK_INTERVAL_MS = 1000;
/** `corral run` calls a program unhealthy after three failed checks. */
const DETECTION_MS = 3 * CHECK_INTERVAL_MS;

/** The real `corral run` with a fake program, which gets its configuration in variables and is restarted for each change. */
export function startRun(start: SubscriberStart, tokenFile: string): Subscriber {
  const { exit, host, process, urls, world } = start;
  const { cluster } = world;
  let running: { readonly program: Program; readonly child: FakeProcess } | undefined;

  const startProcess = (command: readonly string[], env: NodeJS.ProcessEnv): FakeProcess => {
    const child = new FakeProcess(command, env, cluster.clock);
    if (host.hasCrashed) return child;
    const effects = { crash: () => child.exitWith(1, 'out of memory'), healthChanged: () => undefined };
    const program = new Program(world, process, effects, DETECTION_MS);
    const values = { own: env['OWN'], defaults: env['DEFAULTS'] };
    const objection = program.objection(values);
    running = { program, child };
    child.handlers.SIGTERM = () => {
      program.end();
      child.exitWith(0);
    };
    if (objection === undefined) program.run(values);
    else child.exitWith(1, objection);
    return child;
  };
  const check = async (): Promise<void> => {
    const isUp = running?.child.exit === undefined && cluster.clock.nowMs() >= running!.child.startedAtMs + BOOT_MS;
    if (!isUp) throw new Error('connect ECONNREFUSED');
    if (!running!.program.isHealthy) throw new Error('answered with status 503');
  };
  const probe = (): typeof check => check;

  const connection =
    process.transport === 'run-direct'
      ? ['--server', 'test-ensemble:2181']
      : ['--url', urls.join(), '--token-file', tokenFile];
  const command = new TestCommand(
    [
      ...['run', '--config', `${NAMESPACE}/${process.application}`, '--env', '--id', process.name],
      ...Object.entries(process.labels).flatMap(([key, value]) => ['--label', `${key}=${value}`]),
      ...['--port', '8000', '--check', '/health', '--check-interval', String(CHECK_INTERVAL_MS)],
      ...[...connection, '--', 'app'],
    ],
    {
      ...{ host, guardHost: host, httpPost: check, startProcess },
      probes: { commandProbe: probe, grpcProbe: probe, httpProbe: probe, tcpProbe: probe },
      createConnection: ({ host: address, port }) => cluster.network.connect(host, { address, port }),
    },
  );
  void command.exited.then((code) => {
    if (host.hasCrashed) return;
    if (code === -1) return world.fail(new Error(`corral run has thrown: ${command.stderr}`));
    world.log(`  ${describeProcess(process)} exits with ${code}`);
    if (process.leavingAtMs === Infinity) process.hasGivenUp = true;
    // It says goodbye whenever it ends by itself, also after a crash of its program.
    process.leavingAtMs = Math.min(process.leavingAtMs, running?.child.exit ? endOf(running.child) : world.nowMs);
    exit();
  });
  const endOf = ({ endedAtMs }: FakeProcess): number => world.nowMs - (cluster.clock.nowMs() - endedAtMs!);

  return {
    get program() {
      return running?.program;
    },
    stop: () => command.signal('SIGTERM'),
  };
}
