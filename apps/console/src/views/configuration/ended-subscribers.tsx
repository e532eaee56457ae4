import type { EndedSubscriber } from '@corral/live-config';
import { Text } from '@mantine/core';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Lines } from '../../common/ui/lines.js';
import { shortenIds } from '../../common/ui/short-ids.js';

const SHOWN_MAX = 20;

const MEANINGS: Record<EndedSubscriber['ending'], string> = {
  left: 'It shut down gracefully',
  lost: 'It failed, or its time to live passed',
  replaced: 'A new process took its name before it had left',
  revoked: 'An admin removed it',
};

export function EndedSubscribers({ ended }: { readonly ended: readonly EndedSubscriber[] }): React.JSX.Element | null {
  if (ended.length === 0) return null;
  return (
    <Card title="Recently ended">
      <Lines columns="minmax(0, 2fr) minmax(0, 1fr) minmax(0, 1fr)">
        {ended.slice(0, SHOWN_MAX).map(({ application, endedAtMs, ending, incarnation, instanceId }) => (
          <li key={`${application} ${instanceId} ${incarnation}`}>
            <Text size="sm" truncate title={`Incarnation ${incarnation}`}>
              {shortenIds(instanceId)}
            </Text>
            <Text size="sm">
              <Dot color={ending === 'left' ? 'gray' : 'red'} title={MEANINGS[ending]}>
                {ending}
              </Dot>
            </Text>
            <Text size="sm" c="dimmed">
              {endedAtMs === undefined ? 'time unknown' : <Ago atMs={endedAtMs} />}
            </Text>
          </li>
        ))}
      </Lines>
    </Card>
  );
}
