import { Alert, List, Text } from '@mantine/core';
import { useIsConfirmed } from '../../common/api/freshness.js';
import type { FailoverGroup, Readiness } from '../../common/api/types.js';
import { countOf } from '../../common/ui/words.js';

const VERDICTS: Readonly<Record<Readiness['state'], { readonly text: string; readonly color: string }>> = {
  ready: { text: 'Ready to fail over', color: 'teal' },
  'not-ready': { text: 'Not ready to fail over', color: 'yellow' },
  unknown: { text: 'Readiness to fail over is unknown', color: 'gray' },
};

const UNREPORTED: Readiness = { state: 'unknown', reasons: [], warnings: [] };
/** Texts from databases hold paths and settings without a space. */
const WRAPPED = { overflowWrap: 'anywhere' } as const;

/** What harms the applications now. */
function emergenciesOf({ commitsBlocked, notSynchronous }: Readiness): { title: string; reason: string }[] {
  return [
    ...(commitsBlocked === undefined ? [] : [{ title: 'Commits are blocked', reason: commitsBlocked }]),
    ...(notSynchronous === undefined ? [] : [{ title: 'Acknowledged writes are at risk', reason: notSynchronous }]),
  ];
}

/** Whether a failover would succeed now and why not, for a group's page. */
export function ReadinessNotices({
  status: { active, readiness = UNREPORTED },
}: {
  readonly status: FailoverGroup;
}): React.JSX.Element {
  const { reasons, state, warnings } = useIsConfirmed() ? readiness : UNREPORTED;
  return (
    <>
      {emergenciesOf(readiness).map(({ reason, title }) => (
        <Alert key={title} color="red" title={title} style={WRAPPED}>
          {reason}
        </Alert>
      ))}
      {readiness.unprotected !== undefined && (
        <Alert color="yellow" title="Writes are unprotected" role="status" style={WRAPPED}>
          {readiness.unprotected}
        </Alert>
      )}
      {active !== undefined && (
        <Alert color={VERDICTS[state].color} title={VERDICTS[state].text} role="status">
          {reasons.length > 0 && <Texts texts={reasons} />}
        </Alert>
      )}
      {warnings.length > 0 && (
        <Alert color="yellow" title={countOf(warnings.length, 'warning')} role="status">
          <Texts texts={warnings} />
        </Alert>
      )}
    </>
  );
}

function Texts({ texts }: { readonly texts: readonly string[] }): React.JSX.Element {
  return (
    <List size="sm" spacing={2} style={WRAPPED}>
      {[...new Set(texts)].map((text) => (
        <List.Item key={text}>{text}</List.Item>
      ))}
    </List>
  );
}

/** The same in a few lines, for the list of groups. */
export function ReadinessSummary({
  status: { readiness = UNREPORTED },
}: {
  readonly status: FailoverGroup;
}): React.JSX.Element {
  const { reasons, state, warnings } = useIsConfirmed() ? readiness : UNREPORTED;
  return (
    <>
      {emergenciesOf(readiness).map(({ title }) => (
        <Text key={title} size="sm" c="red" fw={600}>
          {title}
        </Text>
      ))}
      <Text size="sm" fw={state === 'not-ready' ? 600 : undefined} lineClamp={3} style={WRAPPED}>
        {VERDICTS[state].text}
        {reasons.length > 0 && `: ${reasons.join('; ')}`}
      </Text>
      {warnings.length > 0 && <Text size="sm">{countOf(warnings.length, 'warning')}</Text>}
    </>
  );
}

/** Why no candidate takes over, while none is active, as a candidate reports it. */
export const obstacleIn = ({ candidates }: FailoverGroup): string | undefined =>
  candidates.find(({ obstacle }) => obstacle !== undefined)?.obstacle;
