import { Text } from '@mantine/core';
import { useLanes } from '../../common/registry/use-registry.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Lines } from '../../common/ui/lines.js';

const STATES = {
  serving: { color: 'teal', text: 'serving' },
  'not-serving': { color: 'yellow', text: 'not serving' },
  missing: { color: 'red', text: 'crashed or starting' },
} as const;

/** Shows the lanes that have a preview of the service. A service without one gets no card. */
export function PreviewsCard({ service }: { readonly service: string }): React.JSX.Element | null {
  const members = useLanes().filter((member) => member.service === service);
  if (members.length === 0) return null;
  return (
    <Card title="Lanes">
      <Text size="sm" c="dimmed" mb="xs">
        These previews get only the requests that name their lane.
      </Text>
      <Lines columns="minmax(0, 1fr) auto">
        {members.map(({ address, id, lane, port, reason, sinceMs, state }) => (
          <li key={`${lane}/${id}`}>
            <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
              <b>{lane}</b> {id}
              <Text span display="block" size="xs" c="dimmed">
                {port === undefined ? address : `${address}:${port}`} · started <Ago atMs={sinceMs} />
                {reason !== undefined && ` · ${reason}`}
              </Text>
            </Text>
            <Dot color={STATES[state].color}>{STATES[state].text}</Dot>
          </li>
        ))}
      </Lines>
    </Card>
  );
}
