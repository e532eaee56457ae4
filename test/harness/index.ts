/** Starting and stopping Apache ZooKeeper and Corral side by side, for the suites that span processes. */
export { isApacheSince, startApache, whyNoApache } from './apache.js';
export { startCorral, whyNoCorral } from './corral.js';
export { ProcessEnsemble, type EnsembleTestOptions, type MemberPorts } from './process-ensemble.js';
export { fourLetterWord } from './four-letter-word.js';
export { returnPorts, takeFreePorts, type PortRange } from './free-ports.js';
export { RunningProgram } from './running-program.js';
export { RunningServer, type ServerKind } from './running-server.js';
export { DEFAULT_PORT_RANGE, type ServerOptions } from './server-options.js';
export { inheritedEnvironment, TestProcess, type ProcessEnd, type TestProcessOptions } from './test-process.js';
export { digestOf } from './zoo-cfg.js';
