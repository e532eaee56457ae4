/** How each of the four programs is started. Only the NestJS service contains Corral code; `corral run` supervises the others. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileJava, javaCommand, mavenClassPath } from '../../programs/foreign/support/java.js';
import { PYTHON } from '../../programs/foreign/support/tools.js';
import { RunningProgram } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';

export const NGINX = '/usr/sbin/nginx';
const HERE = join(repositoryRoot(), 'test/ecosystem/discovery/any-process');
/** The time limit for starts and checks, which is long enough for a busy machine. */
const PATIENCE_MS = '180000';

export interface Placement {
  readonly id: string;
  readonly track: 'canary' | 'stable';
  readonly port: number;
  /** A directory that only this instance uses. */
  readonly directory: string;
  readonly connect: string;
  readonly platformUrl: string;
  readonly drainMs: number;
}

export interface Program {
  /** The name of the program's service, and of its configuration in the namespace `shop`. */
  readonly name: string;
  /** The error with which the program rejects `workers: many`. */
  readonly complaint: RegExp;
  start(placement: Placement): RunningProgram;
}

/** The canaries connect to the ensemble, and the others to the platform. */
function corralRun(name: string, placement: Placement, options: readonly string[]): RunningProgram {
  const { connect, drainMs, id, platformUrl, port, track } = placement;
  return new RunningProgram('apps/cli/bin/corral.js', [
    ...['run', ...(track === 'canary' ? ['--server', connect] : ['--url', platformUrl])],
    ...['--service', name, '--id', id, '--address', '127.0.0.1', '--port', `${port}`, '--drain', `${drainMs}`],
    ...['--config', `shop/${name}`, '--label', `track=${track}`],
    ...['--wait', PATIENCE_MS, '--health-timeout', PATIENCE_MS, '--check-timeout', '30000'],
    ...options,
  ]);
}

export const python: Program = {
  name: 'billing',
  complaint: /invalid literal for int\(\).*many/,
  start: (placement) =>
    corralRun('billing', placement, [
      ...['--check', '/health', '--tag', 'metrics', '--env'],
      ...['--', PYTHON, join(HERE, 'billing.py'), placement.id, `${placement.port}`],
    ]),
};

export const nest: Program = {
  name: 'catalog',
  complaint: /workers.*number/,
  start: ({ connect, drainMs, id, port, track }) =>
    new RunningProgram('test/dist/system/e2e/nest/catalog.js', [connect, id, `${port}`, track, `${drainMs}`]),
};

let springBuild: { readonly classes: string; readonly classPath: string } | undefined;

export function buildSpring(): void {
  const classPath = mavenClassPath('stock-service');
  springBuild = { classPath, classes: compileJava(['stock-service'], classPath) };
}

export const spring: Program = {
  name: 'orders',
  complaint: /For input string.*many/,
  start(placement) {
    const file = join(placement.directory, 'application.properties');
    const settings = [
      ...[`--id=${placement.id}`, '--server.address=127.0.0.1', `--server.port=${placement.port}`],
      ...[`--spring.config.location=${file}`, '--management.endpoints.web.exposure.include=health,prometheus'],
    ];
    const java = javaCommand(springBuild!.classes, 'shop.Orders', settings, 0, springBuild!.classPath);
    return corralRun('orders', placement, [
      ...['--check', '/actuator/health', '--tag', 'metrics', '--metadata', 'metrics-path=/actuator/prometheus'],
      ...['--file', file, '--', java.command, ...java.arguments],
    ]);
  },
};

export const nginx: Program = {
  name: 'edge',
  complaint: /invalid number.*many/,
  start(placement) {
    const { directory, id, port } = placement;
    writeFileSync(join(directory, 'instance.conf'), `listen 127.0.0.1:${port};\nset $id ${id};\n`);
    const file = join(directory, 'nginx.conf');
    const command = [NGINX, '-e', 'stderr', '-p', directory];
    return corralRun('edge', placement, [
      ...['--check', '/health', '--template', `${join(HERE, 'nginx.conf.tpl')}:${file}`],
      ...['--validate', `${command.join(' ')} -t -c {}`, '--reload', 'SIGHUP', '--', ...command, '-c', file],
    ]);
  },
};
