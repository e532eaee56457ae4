/**
 * With `node --import @corral/sdk/restart`, this process never reaches the application. It runs the same command line as its child, and
 * restarts that when a variable changes.
 */
import { isMainThread } from 'node:worker_threads';
import { SUPERVISOR, type SupervisorInfo } from './restarts/messages.js';
import { setLoadedVariables } from './variables/loaded-variables.js';

const described = process.env[SUPERVISOR];

if (described !== undefined) {
  const { pid, variables } = JSON.parse(described) as SupervisorInfo;
  setLoadedVariables({ values: Object.fromEntries(variables.map((name) => [name, process.env[name] ?? ''])) });
  // An application whose supervisor was killed would keep its port, and get no more releases.
  if (pid === process.ppid && isMainThread)
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')).channel?.unref();
} else if (process.env['CORRAL_LOCAL']) {
  await import('./env.js');
} else {
  const [{ Supervisor }, { openOwnConnection }] = await Promise.all([
    import('./restarts/supervisor.js'),
    import('./variables/own-connection.js'),
  ]);
  const supervisor = new Supervisor(await openOwnConnection());
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2'] as const)
    process.on(signal, () => supervisor.onSignal(signal));
  process.exit(await supervisor.run());
}
