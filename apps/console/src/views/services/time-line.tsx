import { useAnswer } from '../../common/api/use-answer.js';
import { INSTANCE_STATES } from '../../common/registry/instance-state.js';
import { useNowMs } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Lanes } from '../../common/ui/lanes.js';
import { RowButton } from '../../common/ui/link.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { shortenIds } from '../../common/ui/words.js';
import type { Instances } from './instances.js';
import { lanesOf } from './lanes.js';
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
  const { data } = useAnswer('/v1/registry/services/{service}/events', { path: { service }, after: instances });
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
