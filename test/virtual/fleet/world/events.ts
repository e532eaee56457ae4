import type { Call } from './caller.js';
import type { Endpoint, Process, Run } from './process.js';
import type { Content, Release } from './release.js';

/** What the world tells the judges as it happens. The truth already has each fact when its event is sent. */
export interface WorldEvents {
  'began to run': [process: Process, run: Run];
  harmed: [process: Process, content: Content];
  released: [release: Release];
  'stage passed': [release: Release, stage: number];
  /** A program takes itself for the holder of the lock from now until that time. */
  'holds the lock': [holder: string, untilMs: number];
  /** The pool that watches a service has a new list of all its instances. */
  'list changed': [service: string, endpoints: readonly Endpoint[]];
  'call failed': [call: Call];
}
