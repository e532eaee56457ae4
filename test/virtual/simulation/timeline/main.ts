import { runCommandLine } from '../platform/command-line.js';
import { timeline } from './run-timeline.js';

await runCommandLine(timeline);
