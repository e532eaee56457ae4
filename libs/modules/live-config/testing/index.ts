export * from './config-stage.js';
