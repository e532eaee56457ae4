import { loadRecorder } from '@corral/platform/internal';
import { type Mutant, replacing } from './mutant.js';

const { Backlog, Checkpoint } = await loadRecorder();

export const timelineMutants: readonly Mutant[] = [
  {
    name: 'a new recorder ignores the checkpoint',
    violates: ['Exactly once'],
    apply: replacing(Checkpoint.prototype, 'load', (load) => {
      return async function (this: InstanceType<typeof Checkpoint>) {
        await load.call(this);
        this.facts.clear();
      };
    }),
  },
  ...Object.entries({ 'discards its backlog': Infinity, 'replays what is recorded': 0 }).map(([fault, zxid]) => ({
    name: `a new recorder ${fault}`,
    violates: ['Exactly once'],
    apply: replacing(Backlog.prototype, 'dropThrough', (dropThrough) => {
      return function (this: InstanceType<typeof Backlog>) {
        return dropThrough.call(this, zxid);
      };
    }),
  })),
  {
    name: 'an appended event is ordered too early',
    violates: ['Order'],
    apply: replacing(Backlog.prototype, 'add', (add) => {
      return function (this: InstanceType<typeof Backlog>, observation, isNews) {
        const isEarly = observation.path.includes('/inbox/');
        add.call(this, isEarly ? { ...observation, zxid: observation.zxid - 20 } : observation, isNews);
      };
    }),
  },
];
