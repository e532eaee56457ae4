export { Backlog } from './backlog.js';
export { Checkpoint } from './checkpoint.js';
export { createRecorder } from './create-recorder.js';
