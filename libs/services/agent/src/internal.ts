/** For Corral's own packages: it may change in any release. It loads neither the failover drivers nor the modules. */
export { OutputTail } from './process/output-tail.js';
export { killTree, trySignal } from './process/process-tree.js';
export type { Processes, StartedProcess } from './process/processes.js';
export { FORWARDED_SIGNALS, isKeyboardSignal } from './process/signals.js';
export type { ProcessExit } from './process/supervised-process.js';
export { systemProcesses } from './process/system-processes.js';
export { RunFailedError } from './run/errors.js';
export { httpGet, httpPost, HttpStatusError } from './run/http-requests.js';
export { isStalledByReload, programNameOf, RELOAD_SIGNALS } from './run/known-programs.js';
export type * from './run/options.js';
export { formatValues } from './run/output/formats.js';
export { runProcess } from './run/run-process.js';

/** Only a run with `--upstream` loads the proxy and the SDK's routing. */
export const loadUpstreams = () => import('./upstreams/upstreams.js');
