import { Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import { EventsCard } from '../../common/events/events-card.js';
import { groupBy } from '../../common/group-by.js';
import { CallerGaps } from '../../common/registry/caller-gaps.js';
import { useCalls } from '../../common/registry/use-calls.js';
import { useHosts } from '../../common/registry/use-hosts.js';
import { Card } from '../../common/ui/card.js';
import { Lines } from '../../common/ui/lines.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';
import { EvacuationCard } from './evacuation-card.js';

/** One host: its evacuation, its events, and who depends on it. */
export function HostPage({ host }: { readonly host: string }): React.JSX.Element {
  const { data, problem } = useHosts();
  const calls = useCalls();
  const { healthy = 0, instances = 0, services = [] } = data?.hosts.find((each) => each.host === host) ?? {};
  const byService = groupBy(calls.data?.edges ?? [], ({ to }) => to);
  const info = instances === 0 ? 'No instance is registered here.' : `${healthy} of ${instances} instances healthy`;
  return (
    <Page title={host} up="All hosts" info={data && info}>
      <ProblemNotice problem={problem ?? calls.problem} />
      <EvacuationCard host={host} />
      <EventsCard host={host} />
      {services.length > 0 && (
        <Card title="Services and their callers">
          <Lines>
            {services.map((service) => (
              <li key={service}>
                <RowLink to={toView(path`/services/${service}`)}>{service}</RowLink>
                <Text size="sm" lineClamp={3}>
                  {byService
                    .get(service)
                    ?.map(({ from = 'unnamed' }) => from)
                    .join(', ') ?? 'none known'}
                </Text>
              </li>
            ))}
          </Lines>
          <CallerGaps gaps={calls.data?.gaps} />
        </Card>
      )}
    </Page>
  );
}
