import type { Znode } from '@corral/client';
import type { RegisteredInstance } from '@corral/registry/internal';
import { instanceFactOf } from '../sources/instance-facts.js';
import type { Observation } from './backlog.js';

/**
 * An observation of an instance that the registry's cache has read. It refers to that cache's objects and derives its fact on demand,
 * because every platform has one for each instance, and only the elected recorder reads most of them.
 */
export class InstanceObservation implements Observation {
  seenAtMs = 0;
  isWitnessed = false;

  constructor(
    readonly path: string,
    readonly source: Observation['source'],
    private readonly instance: RegisteredInstance,
    private readonly stat: Znode['stat'],
  ) {}

  get names(): readonly string[] {
    return [this.instance.service, this.instance.id];
  }

  get fact(): string {
    return JSON.stringify(instanceFactOf(this.instance, { stat: this.stat }));
  }

  get hasFact(): true {
    return true;
  }

  get zxid(): number {
    return this.stat.mzxid;
  }

  get atMs(): number {
    return this.stat.mtimeMs;
  }
}
