import { Alert, Autocomplete, Code, List, Skeleton, Stack, Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useState } from 'react';
import type { Subscriber } from '../../common/api/types.js';
import { useAnswer, usePosted } from '../../common/api/use-answer.js';
import { Ago } from '../../common/ui/ago.js';
import { openForm } from '../../common/ui/form.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { APPLICATION, type Scope } from './scope.js';

const TYPING_MS = 300;
const SUGGESTIONS_MAX = 8;

/** Asks for a key, and shows why one replica has the value that it has. */
export function openExplanation(scope: Scope, subscriber: Subscriber): void {
  openForm(`Values of ${subscriber.instanceId}`, () => <Explanation scope={scope} subscriber={subscriber} />, 'lg');
}

function Explanation({
  scope,
  subscriber,
}: {
  readonly scope: Scope;
  readonly subscriber: Subscriber;
}): React.JSX.Element {
  const [typed, setTyped] = useState('');
  const [key] = useDebouncedValue(typed.trim(), TYPING_MS);
  const table = useAnswer(`${APPLICATION}/keys`, { path: scope, query: { profiles: subscriber.profiles } });
  const request = key === '' ? undefined : { path: scope, body: { key, instance: subscriber.instanceId } };
  const { data, isLoading, problem } = usePosted(`${APPLICATION}/keys/explain`, request);
  const names = table.data?.keys.map(({ name }) => name) ?? [];
  const { defaultsRelease, profiles, release } = data?.instance ?? subscriber;
  return (
    <Stack mih={260}>
      <Text size="sm">
        It runs release {release}
        {defaultsRelease > 0 && ` and release ${defaultsRelease} of the defaults`}, with{' '}
        {profiles.length === 0 ? 'no profile' : `the profiles ${profiles.join(', ')}`}.
      </Text>
      <Autocomplete
        label="Key"
        // The suggestions would cover the answer.
        data={names.includes(typed) ? [] : names}
        limit={SUGGESTIONS_MAX}
        value={typed}
        onChange={setTyped}
        data-autofocus
      />
      {request && isLoading && <Skeleton h={60} />}
      <ProblemNotice problem={problem} />
      {data?.caveats.map((caveat) => (
        <Alert key={caveat} color="yellow" p="xs">
          Note that {caveat}.
        </Alert>
      ))}
      {data && (
        <List size="sm" spacing="xs" style={{ overflowWrap: 'anywhere' }}>
          {[data.setBy, ...data.overrides].map((setting, index) => (
            <List.Item key={`${setting.scope} ${setting.document}`}>
              {index === 0 ? 'Its release has the value ' : 'It overrides '}
              <Code>{JSON.stringify(index === 0 ? (data.resolved ?? setting.value) : setting.value)}</Code>, which{' '}
              {setting.author} set in {setting.scope}, document {setting.document}, with release {setting.release},{' '}
              <Ago atMs={setting.createdAtMs} />.
            </List.Item>
          ))}
        </List>
      )}
    </Stack>
  );
}
