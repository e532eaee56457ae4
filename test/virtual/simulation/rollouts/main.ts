import { runCommandLine } from '../platform/command-line.js';
import { rollouts } from './run-rollouts.js';

await runCommandLine(rollouts);
