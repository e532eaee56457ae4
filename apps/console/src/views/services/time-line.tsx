import type { InstanceEvent, InstanceEvents, InstanceState } from '@corral/platform/internal';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { groupBy } from '../../common/group-by.js';
import { INSTANCE_STATES } from '../../common/registry/instance-state.js';
import { useNowMs } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Lanes } from '../../common/ui/lanes.js';
import { RowButton } from '../../common/ui/link.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { shortenIds } from '../../common/ui/words.js';
import type { Instances } from './instances.js';
import { MINUTE_MS, MINUTES } from './periods.js';

const LANES_MAX = 12;

/** How the instances of a service came, changed and went: a line for each, those that changed last first. */
export function TimeLine({
  service,
  instances,
  onSelect,
}: {
  readonly service: string;
  readonly instances: Instances;
  readonly onSelect: (id: string) => void;
}): React.JSX.Element | null {
  const [minutes] = useUrlState('minutes', '60', MINUTES);
  const { data } = useAnswer<InstanceEvents>(path`v1/registry/services/${service}/events`, {
    after: instances,
  });
  const nowMs = useNowMs();
  const periodMs = Number(minutes) * MINUTE_MS;
  const lanes = lanesOf(data?.events ?? [], nowMs - periodMs, nowMs);
  if (lanes.length === 0) return null;
  const hidden = lanes.length - LANES_MAX;
  return (
    <Card title="Instance history">
      <Lanes
        lanes={lanes.slice(0, LANES_MAX).map(({ id, spans }) => ({
          id,
          name: <LaneName id={id} isThere={instances.byId.has(id)} onSelect={onSelect} />,
          spans: spans.map((span) => ({ ...span, text: span.state, color: INSTANCE_STATES[span.state].color })),
        }))}
        fromMs={nowMs - periodMs}
        nowMs={nowMs}
        note={hidden > 0 ? `${hidden} more that changed earlier` : undefined}
      />
    </Card>
  );
}

function LaneName({
  id,
  isThere,
  onSelect,
}: {
  readonly id: string;
  readonly isThere: boolean;
  readonly onSelect: (id: string) => void;
}): React.JSX.Element {
  if (!isThere) return <span title={id}>{shortenIds(id)}, gone</span>;
  return (
    <RowButton title={id} onClick={() => onSelect(id)}>
      {shortenIds(id)}
    </RowButton>
  );
}

/** A time in which an instance had one state. */
interface Span {
  readonly state: InstanceState;
  readonly fromMs: number;
  readonly toMs: number;
}

/** An instance in the time line. */
interface Lane {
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
