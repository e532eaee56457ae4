#!/usr/bin/env node
/** The `corral` command. */
import { reportCrashes } from './report-crash.js';
import { keepCompiledCode } from './start/keep-compiled-code.js';
import { keepGarbageYoung, keepMemorySmall, limitHeapGrowth, programOf, scavengeOnOneThread } from './start/program.js';

/** As a shell reports a command that SIGPIPE has ended. */
const SIGPIPE_EXIT_CODE = 141;

reportCrashes();
const args = process.argv.slice(2);
const program = programOf(args);
// V8 accepts compiled code only under the flags that it was compiled with, so these come first.
if (program === 'platform') {
  keepGarbageYoung();
  limitHeapGrowth();
  scavengeOnOneThread();
}
if (program === 'supervisor') keepMemorySmall();
keepCompiledCode(program);
// The rest is imported after that, to be part of it.
void import('./run.js').then(async ({ run }) => {
  // The reader, such as `head`, has had enough.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    process.exit(SIGPIPE_EXIT_CODE);
  });
  // A server goes on running.
  process.exitCode = await run(args);
});
