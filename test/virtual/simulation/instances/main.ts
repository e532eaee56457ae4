import { runCommandLine } from '../platform/command-line.js';
import { instances } from './run-instances.js';

await runCommandLine(instances);
