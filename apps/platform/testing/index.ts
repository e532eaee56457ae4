export { fetchOver } from './memory-fetch.js';
export { MemoryNetwork } from './memory-network.js';
export type { MemorySocket } from './memory-socket.js';
export { simulatedHost } from './simulated-host.js';
export { TestCluster, type TestClusterOptions } from './test-cluster.js';
export { TestPlatform, type TestPlatformOptions } from './test-platform.js';
