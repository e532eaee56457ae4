import { Alert, Badge } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import { type Doubt, useDoubt } from '../common/api/freshness.js';
import { describeDuration } from '../common/ui/time.js';

const causeOf = ({ problem }: Doubt): string =>
  problem === undefined
    ? 'reconnecting'
    : problem.kind === 'ensemble-away'
      ? 'ensemble unreachable'
      : 'platform unreachable';

/** Says whether what the page shows is the present state. */
export function ConnectionState(): React.JSX.Element {
  const doubt = useDoubt();
  const queries = useQueryClient();
  const hasOutage = doubt?.problem !== undefined;
  // What was read before an outage is read again after it.
  useEffect(
    () =>
      hasOutage ? () => void queries.invalidateQueries({ predicate: ({ meta }) => !meta?.['isPosted'] }) : undefined,
    [hasOutage, queries],
  );
  return (
    <Badge variant={doubt ? 'filled' : 'dot'} color={doubt ? 'red' : 'teal'}>
      {doubt ? 'not live' : 'live'}
    </Badge>
  );
}

export function DoubtNotice({ doubt }: { readonly doubt: Doubt }): React.JSX.Element {
  const age = describeDuration(Math.max(1000, Date.now() - doubt.sinceMs));
  return (
    <Alert color="red" mb="md" role="alert" title={`Not confirmed for ${age}: ${causeOf(doubt)}`}>
      This is the last known state. Do not act on it
      {doubt.problem && '; changes are refused until the connection returns'}.
    </Alert>
  );
}
