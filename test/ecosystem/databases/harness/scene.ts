import { until } from '../../../harness/until.js';
import type { Group } from './group.js';
import type { Host } from './host.js';

/** What a fault works with. The group is healthy when it begins. */
export interface Scene {
  readonly group: Group;
  readonly primary: Host;
  /** One of the two standbys, drawn from the seed. */
  readonly standby: Host;
  readonly random: () => number;
  /** Resolves when another database than this one, by default the primary, acknowledges writes. */
  readonly replaced: (host?: Host) => Promise<unknown>;
  /**
   * A fault calls this just before a single failure of the primary. If the status says `ready`, the group has promised to survive the rest
   * of the fault.
   */
  readonly askReadiness: () => Promise<void>;
  /** Adds a step to the repair. */
  readonly onRepair: (step: () => unknown) => void;
}

/** Resolves when the group has coped. What is still stopped, frozen or cut off is repaired afterwards. */
export type Fault = (scene: Scene) => Promise<void>;

export const untilDemoted = ({ database, id, port }: Host): Promise<unknown> =>
  until(
    `${id} is demoted`,
    () => database.isWritable(port),
    (is) => !is,
  );
