/** Other programs that keep the disk and the processors of the databases' machine busy. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { TestProcess } from '../../../harness/test-process.js';

/** Each round writes 256 MiB and syncs it, so the databases' own syncs queue behind a large one. */
const DISK_WRITER = `
  const { fsyncSync, openSync, writeSync } = require('node:fs');
  const [file, pauseMs] = process.argv.slice(1);
  const [descriptor, block] = [openSync(file, 'w'), Buffer.alloc(2 ** 20, 1)];
  const round = () => {
    for (let at = 0; at < 256; at += 1) writeSync(descriptor, block, 0, block.length, at * block.length);
    fsyncSync(descriptor);
    setTimeout(round, Number(pauseMs));
  };
  round();`;
const GENTLE_PAUSE_MS = 2000;

/** Starts the load, and returns the function that ends it. `isGentle` gives it the lowest priority and pauses, for a machine that has other work. */
export function startHeavyLoad(directory: string, isGentle: boolean): () => Promise<unknown> {
  const start = (...args: string[]): TestProcess =>
    new TestProcess('nice', ['-n', isGentle ? '19' : '0', process.execPath, '-e', ...args], { stdio: 'ignore' });
  const processes = [
    start(DISK_WRITER, join(directory, 'ballast'), String(isGentle ? GENTLE_PAUSE_MS : 0)),
    ...Array.from({ length: (isGentle ? 1 : 2) * availableParallelism() }, () => start('for (;;);')),
  ];
  return () => Promise.all(processes.map((each) => each.kill()));
}
