import type { ServiceSummaries } from '@corral/platform/internal';
import { Skeleton, Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { useDepartures } from '../../common/registry/summary.js';
import { useCalls } from '../../common/registry/use-calls.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Lines } from '../../common/ui/lines.js';
import { RowLink } from '../../common/ui/link.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { dependenciesOf } from './dependencies.js';

/** The summary is polled, because a page may open only two streams. */
const REFRESH_MS = 3_000;

/** Shows the services that this service calls, with their health, because a service often fails when one of them does. */
export function DependenciesCard({ service }: { readonly service: string }): React.JSX.Element {
  const calls = useCalls();
  const summary = useAnswer<ServiceSummaries>('v1/registry/summary', { refreshMs: REFRESH_MS });
  const departures = useDepartures();
  const problem = calls.problem ?? summary.problem;
  const dependencies =
    calls.data && summary.data && dependenciesOf(service, calls.data.edges, summary.data.services, departures);
  return (
    <Card title="Dependencies">
      <ProblemNotice problem={problem} />
      {dependencies === undefined && problem === undefined && <Skeleton h={40} />}
      {dependencies?.length === 0 && (
        <Text size="sm" c="dimmed">
          It is not known to call a service that you may read.
        </Text>
      )}
      <Lines columns="minmax(0, 1fr) auto">
        {dependencies?.map(({ color, name, text }) => (
          <li key={name}>
            <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
              <RowLink to={path`/${name}`} isStrong>
                {name}
              </RowLink>
            </Text>
            <Dot color={color}>{text}</Dot>
          </li>
        ))}
      </Lines>
    </Card>
  );
}
