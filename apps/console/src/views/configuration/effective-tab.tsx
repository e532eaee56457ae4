import { Button, Code, Skeleton, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { request } from '../../common/api/request.js';
import { useAction } from '../../common/api/use-action.js';
import { CodeEditor } from '../../common/editor/lazy.js';
import { Card } from '../../common/ui/card.js';
import { Lines } from '../../common/ui/lines.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useKeys } from './keys/use-keys.js';
import { leavesOf, MASK } from './leaves.js';
import { RunningReleases } from './running-releases.js';
import { apiOf, type Scope } from './scope.js';

/** What an instance without profiles sees, with secrets masked. */
export interface Effective {
  readonly revision: string;
  readonly values: unknown;
}

/** The documents of the application and the defaults of its namespace, merged. */
export function EffectiveTab({
  scope,
  effective,
}: {
  readonly scope: Scope;
  readonly effective: Effective | undefined;
}): React.JSX.Element {
  const may = useMay();
  if (effective === undefined) return <Skeleton h={200} />;
  const secrets = [...leavesOf(effective.values)].filter(([, value]) => value === MASK);
  return (
    <Stack gap="sm">
      <RunningReleases scope={scope} revision={effective.revision} />
      <Text size="sm" c="dimmed">
        All documents without a profile, merged over the namespace defaults. Updates live.
      </Text>
      <CodeEditor label="Merged configuration" format="json" value={JSON.stringify(effective.values, undefined, 2)} />
      {secrets.length > 0 && may('reader', { namespace: scope.namespace }) && (
        <Card
          title="Secrets"
          aside={
            <Text size="xs" c="dimmed">
              Each reveal is audited
            </Text>
          }
        >
          <Lines columns="minmax(0, 1fr) minmax(0, 1fr) auto">
            {secrets.map(([path]) => (
              <Secret key={`${effective.revision} ${path}`} scope={scope} path={path} />
            ))}
          </Lines>
        </Card>
      )}
    </Stack>
  );
}

/** No instance runs the defaults alone, so their merged values are taken from their keys. */
export function EffectiveDefaults({
  scope,
  revision,
}: {
  readonly scope: Scope;
  readonly revision: string;
}): React.JSX.Element {
  const { data, picker, problem } = useKeys(scope, revision);
  if (data === undefined) return problem === undefined ? <Skeleton h={200} /> : <ProblemNotice problem={problem} />;
  const values = Object.fromEntries(data.keys.map(({ name, value }) => [name, value]));
  return (
    <Stack gap="sm">
      {picker}
      <Text size="sm" c="dimmed">
        Every application of {scope.namespace} inherits these values.
      </Text>
      <CodeEditor label="Merged configuration" format="json" value={JSON.stringify(values, undefined, 2)} />
    </Stack>
  );
}

function Secret({ scope, path }: { readonly scope: Scope; readonly path: string }): React.JSX.Element {
  const [shown, show] = useState<string>();
  const { isRunning, run } = useAction(
    () => request<{ value: unknown }>(`${apiOf(scope)}/reveal`, { method: 'POST', body: { path } }),
    {
      done: () => `Revealed ${path}`,
      onDone: ({ value }) => show(typeof value === 'string' ? value : JSON.stringify(value)),
    },
  );
  const verb = shown === undefined ? 'Reveal' : 'Hide';
  return (
    <li>
      <Text size="sm" truncate>
        {path}
      </Text>
      <Code style={{ overflowWrap: 'anywhere' }}>{shown ?? '••••••••'}</Code>
      <Button
        size="compact-xs"
        variant="default"
        aria-label={`${verb} ${path}`}
        loading={isRunning}
        onClick={() => (shown === undefined ? run(undefined) : show(undefined))}
      >
        {verb}
      </Button>
    </li>
  );
}
