import { Skeleton, Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import { EventList } from '../../common/events/event-list.js';
import { useEvents } from '../../common/events/use-events.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';

const SHOWN_MAX = 10;
const ENDINGS = 'instance.lost,instance.revoked,instance.gone,instance.left';

/**
 * Shows how the last instances of a service ended. If the timeline has no such events, it shows the command that registers an instance
 * instead.
 */
export function NoInstances({
  service,
  isStopped,
}: {
  readonly service: string;
  readonly isStopped: boolean;
}): React.JSX.Element {
  const { data, problem } = useEvents({ service, kinds: ENDINGS, expand: true, limit: 10 * SHOWN_MAX });
  if (data === undefined && problem === undefined) return <Skeleton h={120} />;
  // Gap events pass every filter but say nothing about this service, so they are left out.
  const events = data?.events.filter(({ kind }) => kind !== 'timeline.gap').slice(0, SHOWN_MAX) ?? [];
  if (data === undefined || events.length === 0) {
    const url = new URL(path`v1/registry/services/${service}/instances`, document.baseURI).href;
    return (
      <Empty
        title={isStopped ? 'All instances have deregistered' : 'No instance is registered'}
        command={`curl -H 'Content-Type: application/json' -d '{"address": "127.0.0.1", "port": 8080, "ttlMs": 60000}' ${url}`}
      >
        Calls to the service fail. This registers one for a minute:
      </Empty>
    );
  }
  return (
    <Card title={isStopped ? 'All instances have deregistered' : 'No instance is left'}>
      <Text size="sm" c="dimmed" mb="xs">
        Calls to the service fail. Its last instances ended like this:
      </Text>
      <EventList data={{ ...data, events }} problem={problem} />
    </Card>
  );
}
