export * from './platforms.js';
export * from './test-host.js';
