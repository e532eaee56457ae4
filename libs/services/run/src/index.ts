/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */
export { divergedSuffix, type Owner, readIfExists, renameDurably, writeDurably, writeNew } from './process/files.js';
export { type Address, addressOf, AgentSetupError, listen, parseAddress } from './process/listen.js';
export { OutputTail } from './process/output-tail.js';
export { killTree, trySignal } from './process/process-tree.js';
export type { Processes, StartedProcess } from './process/processes.js';
export { FORWARDED_SIGNALS, isKeyboardSignal } from './process/signals.js';
export { PROXY_SOCKET, splice } from './process/splice.js';
export type { ProcessExit } from './process/supervised-process.js';
export { systemProcesses } from './process/system-processes.js';
export { unlessUnreadable } from './process/unless-unreadable.js';
export { RunFailedError } from './run/errors.js';
export { httpGet, httpPost, HttpStatusError } from './run/http-requests.js';
export { programNameOf, RELOAD_SIGNALS, runsGunicorn } from './run/known-programs.js';
export type * from './run/options.js';
export { formatValues } from './run/output/formats.js';
export { runProcess } from './run/run-process.js';

/** Only a run with `--upstream` loads the proxy and the SDK's routing. */
export const loadUpstreams = () => import('./upstreams/upstreams.js');

/** Only a run with `--template` loads Liquid. */
export const loadTemplates = () => import('./run/output/template.js');
