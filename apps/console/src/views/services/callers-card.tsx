import { Anchor, Skeleton, Text } from '@mantine/core';
import { useState } from 'react';
import { Link } from 'wouter';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { CallerGaps } from '../../common/registry/caller-gaps.js';
import { useConditions } from '../../common/registry/summary.js';
import { useCalls } from '../../common/registry/use-registry.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Lines } from '../../common/ui/lines.js';
import { RowButton, RowLink } from '../../common/ui/link.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';

/** Each request asks all callers. */
const REFRESH_MS = 10_000;
const SHOWN_MAX = 6;

const STATES = {
  current: { color: 'teal', title: 'It has the current instances' },
  behind: { color: 'yellow', title: 'It has not applied the last change' },
  silent: { color: 'red', title: 'It is present, and does not answer' },
  unknown: { color: 'gray', title: 'It cannot report what it has applied' },
} as const;

/** Who is affected when the service fails. */
export function CallersCard({ service }: { readonly service: string }): React.JSX.Element {
  const { data, problem } = useAnswer('/v1/registry/services/{service}/callers', {
    path: { service },
    refreshMs: REFRESH_MS,
  });
  const [showsAll, showAll] = useState(false);
  const { callers = [], total = 0 } = data ?? {};
  const map = (
    <Anchor component={Link} href={toView(path`/calls?service=${service}`)} size="sm">
      Show on the map
    </Anchor>
  );
  return (
    <Card title="Callers" aside={map}>
      <ProblemNotice problem={problem} />
      {data === undefined && problem === undefined && <Skeleton h={40} />}
      {data?.total === 0 && (
        <Text size="sm" c="dimmed">
          No caller is known.
        </Text>
      )}
      <Lines columns="minmax(0, 1fr) auto">
        {(showsAll ? callers : callers.slice(0, SHOWN_MAX)).map(
          ({ host, kind, name, revision, service: own, setAside = [], state }, at) => (
            <li key={at}>
              <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
                {own !== undefined && (
                  <RowLink to={path`/${own}`} isStrong>
                    {own}
                  </RowLink>
                )}{' '}
                {name}
                <Text span display="block" size="xs" c="dimmed">
                  {kind}
                  {host !== undefined && ` on ${host}`} · revision {revision ?? 'unknown'}
                </Text>
                {setAside.map(({ id, reason, sinceMs }) => (
                  <Text key={id} span display="block" size="xs" fw={600}>
                    Set {id} aside <Ago atMs={sinceMs} />: {reason}
                  </Text>
                ))}
              </Text>
              <Dot {...STATES[state]}>{state}</Dot>
            </li>
          ),
        )}
      </Lines>
      {!showsAll && total > SHOWN_MAX && (
        <RowButton onClick={() => showAll(true)}>
          Show {callers.length < total ? `${callers.length} of` : 'all'} {total}
        </RowButton>
      )}
      <CallerGaps gaps={data?.gaps} />
    </Card>
  );
}

/** The summary is polled, because a page may open only two streams. */
const DEPENDENCIES_REFRESH_MS = 3_000;
const WORST_FIRST = ['red', 'yellow', 'teal'];

/** Shows the services that this service calls, with their health, because a service often fails when one of them does. */
export function DependenciesCard({ service }: { readonly service: string }): React.JSX.Element {
  const calls = useCalls();
  const summary = useAnswer('/v1/registry/summary', { refreshMs: DEPENDENCIES_REFRESH_MS });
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
