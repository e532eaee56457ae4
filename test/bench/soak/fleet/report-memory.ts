/** Loaded into each server with `--import`. Writes what its memory consists of to a file beside its directory, so that it is not counted as disk use. */
import { renameSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const INTERVAL_MS = 5_000;

function report(): void {
  const file = `${process.cwd()}.memory`;
  writeFileSync(`${file}.new`, JSON.stringify(process.memoryUsage()));
  renameSync(`${file}.new`, file);
}

if (isMainThread) {
  report();
  setInterval(report, INTERVAL_MS).unref();
}
