import { Autocomplete, Button, Checkbox, Group, NativeSelect, SimpleGrid } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useEffect, useRef } from 'react';
import { EventList, useEvents } from '../../common/events/event-list.js';
import { useSummary } from '../../common/registry/summary.js';
import { useHosts } from '../../common/registry/use-registry.js';
import { Card } from '../../common/ui/card.js';
import { Page } from '../../common/ui/page.js';
import { useUrlState } from '../../common/ui/use-url-state.js';

const PAGE_SIZE = 100;
const TYPING_MS = 300;
const SUGGESTIONS_MAX = 20;
const MINUTE_MS = 60_000;

const KINDS = [
  { value: '', label: 'All events' },
  {
    value:
      'instance.lost,instance.gone,instance.down,check.failing,release.rejected,release.rolled_back,release.suspected,job,server.lost',
    label: 'Failures',
  },
  { value: 'release', label: 'Releases' },
  { value: 'instance,preservation', label: 'Instances' },
  { value: 'check,instance.down,instance.up', label: 'Checks' },
  { value: 'failover,shards', label: 'Failovers and shards' },
  { value: 'server,leader', label: 'Servers' },
  { value: 'operator,evacuation', label: 'Operators' },
];
const PERIODS = [
  { value: '', label: 'All that is stored' },
  { value: '10', label: 'Last 10 minutes' },
  { value: '60', label: 'Last hour' },
  { value: '1440', label: 'Last day' },
];
const valuesOf = (choices: typeof KINDS): string[] => choices.map(({ value }) => value);

/** A cursor belongs to its filters, so other filters begin with the newest event. */
function useCursor(filters: string): readonly [string, (cursor: string) => void] {
  const [cursor, setCursor] = useUrlState('before');
  const paged = useRef(filters);
  useEffect(() => {
    if (paged.current !== filters) setCursor('');
    paged.current = filters;
  }, [filters, setCursor]);
  return [cursor, setCursor];
}

/** `/timeline`: what happened, in commit order. */
export default function TimelinePage(): React.JSX.Element {
  const [service, setService] = useUrlState('service');
  const [host, setHost] = useUrlState('host');
  const [kinds, setKinds] = useUrlState('kinds', '', valuesOf(KINDS));
  const [minutes, setMinutes] = useUrlState('minutes', '', valuesOf(PERIODS));
  const [expand, setExpand] = useUrlState('expand');
  const [cursor, setCursor] = useCursor([service, host, kinds, minutes, expand].join());
  const events = useEvents({
    service: useDebouncedValue(service.trim(), TYPING_MS)[0],
    host: useDebouncedValue(host.trim(), TYPING_MS)[0],
    periodMs: minutes === '' ? undefined : Number(minutes) * MINUTE_MS,
    ...{ kinds, cursor, expand: expand !== '', limit: PAGE_SIZE },
  });
  const services = useSummary().data?.services.map((each) => each.service) ?? [];
  const hosts = useHosts().data?.hosts.map((each) => each.host) ?? [];
  useEffect(() => void window.scrollTo(0, 0), [cursor]);
  const storms = (
    <Checkbox
      size="xs"
      label="Expand summaries"
      checked={expand !== ''}
      onChange={() => setExpand(expand ? '' : 'yes')}
    />
  );
  return (
    <Page title="Timeline" info="Order does not prove a cause.">
      <SimpleGrid cols={{ base: 2, md: 4 }} spacing="xs">
        <Autocomplete
          label="Service"
          placeholder="All"
          data={services}
          limit={SUGGESTIONS_MAX}
          value={service}
          onChange={setService}
        />
        <Autocomplete
          label="Host"
          placeholder="All"
          data={hosts}
          limit={SUGGESTIONS_MAX}
          value={host}
          onChange={setHost}
        />
        <NativeSelect label="Kind" data={KINDS} value={kinds} onChange={({ target }) => setKinds(target.value)} />
        <NativeSelect
          label="Period"
          data={PERIODS}
          value={minutes}
          onChange={({ target }) => setMinutes(target.value)}
        />
      </SimpleGrid>
      <Card title={cursor === '' ? 'Newest first' : 'Older events, newest first'} aside={storms}>
        <EventList {...events} />
      </Card>
      <Group>
        {cursor !== '' && (
          <Button variant="default" onClick={() => setCursor('')}>
            Newest
          </Button>
        )}
        {events.data?.hasMore === true && (
          <Button variant="default" onClick={() => setCursor(String(events.data?.cursor))}>
            Older
          </Button>
        )}
      </Group>
    </Page>
  );
}
