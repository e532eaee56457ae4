import { Alert, Button, Group, Stack, Text } from '@mantine/core';
import { useMay } from '../../../common/access/identity.js';
import { call } from '../../../common/api/call.js';
import type { ScheduledChange } from '../../../common/api/types.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { describeDuration } from '../../../common/ui/time.js';
import { describeZonedTime } from '../publish/time-input.js';
import { ValueChanges } from '../publish/value-changes.js';
import { APPLICATION, type Scope, subjectOf } from '../scope.js';

const REFRESH_MS = 5_000;
const KEYS_SHOWN_MAX = 3;
const SCHEDULE = `${APPLICATION}/scheduled-changes` as const;

const isShown = ({ isDismissed, status }: ScheduledChange): boolean =>
  status === 'pending' || status === 'scheduled' || (status === 'failed' && isDismissed !== true);

/** Lists the changes of an application that wait for their time, or have failed. It shows nothing if there are none. */
export function ScheduledChanges({ scope }: { readonly scope: Scope }): React.JSX.Element | null {
  const { data, reload } = useAnswer(SCHEDULE, { path: scope, refreshMs: REFRESH_MS });
  const shown = (data?.changes ?? []).filter(isShown);
  if (shown.length === 0) return null;
  const hasFailed = shown.some(({ status }) => status === 'failed');
  const open = (change: ScheduledChange): void =>
    openForm(
      change.reverts === undefined ? 'Scheduled change' : 'Scheduled revert',
      (close) => (
        <Details
          scope={scope}
          change={change}
          onDone={() => {
            close();
            reload();
          }}
        />
      ),
      'xl',
    );
  return (
    <Alert color={hasFailed ? 'red' : 'blue'} title="Scheduled changes">
      <Stack gap="xs">
        {shown.map((change) => (
          <Group key={change.id} justify="space-between" wrap="nowrap">
            <Summary change={change} />
            <Button size="xs" variant="default" flex="none" onClick={() => open(change)}>
              {change.status === 'failed' ? 'Dismiss …' : 'Show or cancel …'}
            </Button>
          </Group>
        ))}
      </Stack>
    </Alert>
  );
}

function Summary({ change }: { readonly change: ScheduledChange }): React.JSX.Element {
  const { atMs, author, comment, forMs, keys, outcome, reverts, status } = change;
  const names = keys.slice(0, KEYS_SHOWN_MAX).map(({ document, name }) => name || document);
  const more = keys.length > KEYS_SHOWN_MAX ? ` and ${keys.length - KEYS_SHOWN_MAX} more` : '';
  return (
    <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
      <b>{atMs === undefined ? 'When it is approved' : describeZonedTime(atMs)}</b>:{' '}
      {reverts === undefined ? comment || `change ${names.join(', ')}${more}` : `revert ${names.join(', ')}${more}`}
      {forMs !== undefined && `, for ${describeDuration(forMs)}`}, by {author}
      {status === 'pending' && <b>. It awaits approval.</b>}
      {status === 'failed' && <b>. It has failed: {outcome?.reason}</b>}
    </Text>
  );
}

function Details({
  scope,
  change,
  onDone,
}: {
  readonly scope: Scope;
  readonly change: ScheduledChange;
  readonly onDone: () => void;
}): React.JSX.Element {
  const { documents, id, reverts, status } = change;
  const mayCancel = useMay()('editor', subjectOf(scope));
  const { isRunning, problem, run } = useAction(
    () => call('post', `${SCHEDULE}/{id}/cancel`, { path: { ...scope, id } }),
    { done: () => (status === 'failed' ? 'Dismissed the failure' : 'Cancelled'), onDone, showsProblem: true },
  );
  const cancelling = reverts === undefined ? 'Drop this change' : 'Keep the present values';
  return (
    <Form
      submit={status === 'failed' ? 'Dismiss' : cancelling}
      onSubmit={() => run(undefined)}
      isRunning={isRunning}
      isValid={mayCancel}
      problem={problem}
      color="red"
    >
      <Summary change={change} />
      {documents.length > 0 && <ValueChanges documents={documents} />}
    </Form>
  );
}
