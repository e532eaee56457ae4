/**
 * With `node --import @corral/sdk/restart`, this process never reaches the application. It runs the same command line as its child, and
 * restarts that when a variable changes. Threads, cluster workers and the child itself inherit the option, so they run this file too.
 */
import cluster from 'node:cluster';
import { isMainThread } from 'node:worker_threads';
import { isSupervised, SUPERVISOR, type SupervisorInfo } from './restarts/messages.js';
import { reportToSupervisor } from './restarts/report-to-supervisor.js';
import { ownVariables, READER, setLoadedVariables } from './variables/loaded-variables.js';

const CLUSTER_BELOW_SUPERVISOR =
  '/restart cannot see the workers of node:cluster, so a bad variable would reach all of them; use /env instead';

async function warn(message: string): Promise<void> {
  (await import('@corral/client/internal')).logWarnings('warn', message, {});
}

/** Only its primary can give a cluster worker the shared port, so the application must run in this very process. */
async function loadIntoWorker(): Promise<void> {
  // pm2 passes a worker's environment in this variable, and copies it over `process.env` after the preloads.
  const pm2 = JSON.parse(process.env['pm2_env'] ?? '{}') as { readonly env?: object };
  Object.assign(process.env, pm2.env);
  await import('./env.js');
  await warn('a cluster worker cannot restart itself; restart it by hand when a variable changes');
}

const described = process.env[SUPERVISOR];

if (described !== undefined) {
  const { pid, variables } = JSON.parse(described) as SupervisorInfo;
  setLoadedVariables({
    values: Object.fromEntries(variables.map((name) => [name, process.env[name] ?? ''])),
    own: ownVariables([...variables]),
  });
  if (pid === process.ppid && isMainThread) reportToSupervisor();
  // The primary refuses, because it would start a worker that fails again and again.
  if (cluster.isPrimary)
    cluster.fork = () => {
      throw new Error(CLUSTER_BELOW_SUPERVISOR);
    };
} else if (process.env[READER] === undefined && !isSupervised()) {
  if (process.env['CORRAL_LOCAL'] || !isMainThread) await import('./env.js');
  else if (cluster.isWorker) await loadIntoWorker();
  else await (await import('./restarts/supervise.js')).supervise();
}
