import type { TestHost } from '@corral/client/testing';
import type { Process } from '../../truth/truth.js';
import type { Program } from '../program.js';
import type { World } from '../world.js';

export interface SubscriberStart {
  readonly world: World;
  readonly process: Process;
  readonly host: TestHost;
  /** Of the platforms, in the order in which it tries them. */
  readonly urls: readonly string[];
  /** Ends the process at once. */
  readonly exit: () => void;
}

/** A process that follows its configuration over one transport. */
export interface Subscriber {
  /** Absent while `corral run` has not started one. */
  readonly program: Program | undefined;
  /** Shuts down gracefully, and then exits. */
  stop(): void;
}
