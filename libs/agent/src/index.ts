export { type Address, parseAddress } from './failover/address.js';
export { type AgentConfig, type DriverName, readAgentConfig } from './failover/agent-config.js';
export { type AgentOptions, runFailoverAgent } from './failover/agent.js';
export type { DivergedPolicy, Driver, DriverContext } from './failover/driver.js';
export { AgentSetupError } from './failover/setup-error.js';
export { AGENT_METRIC_NAMES } from './failover/metrics.js';
export { FailoverProxy, type ProxyOptions } from './failover/proxy.js';
export type { Tool } from './failover/tools/run-tool.js';
export type { Watchdog } from './failover/watchdog.js';
