import type { InstanceState } from '@corral/serving/rules';
import type { InstanceEvent } from '../../common/api/types.js';
import { groupBy } from '../../common/group-by.js';

/** A time in which an instance had one state. */
export interface Span {
  readonly state: InstanceState;
  readonly fromMs: number;
  readonly toMs: number;
}

/** An instance in the time line. */
export interface Lane {
  readonly id: string;
  readonly spans: readonly Span[];
  /** When it last changed within the time that is shown; 0: it did not. */
  readonly changedAtMs: number;
}

/** The instances that were there between two moments, those that changed last first. The events are in their order. */
export function lanesOf(events: readonly InstanceEvent[], fromMs: number, toMs: number): readonly Lane[] {
  const lanes = [...groupBy(events, ({ id }) => id)].map(([id, own]): Lane => {
    const spans = own.flatMap(({ atMs, state }, i): Span[] => {
      const endMs = Math.min(own[i + 1]?.atMs ?? toMs, toMs);
      return state === 'gone' || endMs <= fromMs ? [] : [{ state, fromMs: Math.max(atMs, fromMs), toMs: endMs }];
    });
    const lastMs = own.at(-1)?.atMs ?? 0;
    return { id, spans, changedAtMs: lastMs > fromMs ? lastMs : 0 };
  });
  return lanes.filter(({ spans }) => spans.length > 0).sort((a, b) => b.changedAtMs - a.changedAtMs);
}
