import type { ServiceSummaries } from '@corral/platform/internal';
import { Skeleton, Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { useConditions } from '../../common/registry/summary.js';
import { useCalls } from '../../common/registry/use-calls.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Lines } from '../../common/ui/lines.js';
import { RowLink } from '../../common/ui/link.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';

/** The summary is polled, because a page may open only two streams. */
const REFRESH_MS = 3_000;
const WORST_FIRST = ['red', 'yellow', 'teal'];

/** Shows the services that this service calls, with their health, because a service often fails when one of them does. */
export function DependenciesCard({ service }: { readonly service: string }): React.JSX.Element {
  const calls = useCalls();
  const summary = useAnswer<ServiceSummaries>('v1/registry/summary', { refreshMs: REFRESH_MS });
  const conditions = useConditions();
  const problem = calls.problem ?? summary.problem;
  // A dependency that was stopped on purpose is red too, because its callers fail all the same.
  const describe = (name: string): { name: string; color: string; text: string } => {
    const { instances = 0, up = 0 } = summary.data?.services.find((each) => each.service === name) ?? {};
    const condition = conditions?.find((each) => each.service === name);
    const color = up === 0 ? 'red' : condition === undefined ? 'teal' : 'yellow';
    const count = instances === 0 ? 'no instances' : `${up} of ${instances} up`;
    return {
      name,
      color,
      text: condition?.state === 'degraded' ? `${count}, ${condition.text}` : (condition?.text ?? count),
    };
  };
  const dependencies =
    summary.data &&
    calls.data?.edges
      .flatMap(({ from, to }) => (from === service && to !== service ? describe(to) : []))
      .sort((a, b) => WORST_FIRST.indexOf(a.color) - WORST_FIRST.indexOf(b.color));
  return (
    <Card title="Dependencies">
      <ProblemNotice problem={problem} />
      {dependencies === undefined && problem === undefined && <Skeleton h={40} />}
      {dependencies?.length === 0 && (
        <Text size="sm" c="dimmed">
          It is not known to call a service that you may read.
        </Text>
      )}
      <Lines columns="minmax(0, 1fr) minmax(0, 2fr)">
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
