export * from './registry-stage.js';
export * from './storm.js';
