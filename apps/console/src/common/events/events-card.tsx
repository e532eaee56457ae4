import { Anchor } from '@mantine/core';
import { Link } from 'wouter';
import { Card } from '../ui/card.js';
import { toView } from '../ui/to-view.js';
import { EventList } from './event-list.js';
import { useEvents } from './use-events.js';

const SHOWN_MAX = 10;

/** The last events of a service, of a host, or of everything. */
export function EventsCard(filter: { readonly service?: string; readonly host?: string }): React.JSX.Element {
  const all = (
    <Anchor component={Link} href={toView(`/timeline?${new URLSearchParams(filter).toString()}`)} size="sm">
      Full timeline
    </Anchor>
  );
  return (
    <Card title="Recent changes" aside={all}>
      <EventList {...useEvents({ ...filter, limit: SHOWN_MAX })} />
    </Card>
  );
}
