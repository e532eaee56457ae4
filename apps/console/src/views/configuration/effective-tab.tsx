import { Alert, Button, Code, Skeleton, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import type { EffectiveConfiguration } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { CodeEditor } from '../../common/editor/lazy.js';
import { Card } from '../../common/ui/card.js';
import { Lines } from '../../common/ui/lines.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { countOf, shortenIds } from '../../common/ui/words.js';
import { ReleaseDiff } from './history/release-diff.js';
import { useKeys } from './keys/use-keys.js';
import { leavesOf, MASK } from './leaves.js';
import { runningGroups } from './running.js';
import { APPLICATION, DEFAULTS, type Scope } from './scope.js';
import { useSubscribers } from './use-scopes.js';

/** The documents of the application and the defaults of its namespace, merged. */
export function EffectiveTab({
  scope,
  effective,
}: {
  readonly scope: Scope;
  /** What an instance without profiles sees, with secrets masked. */
  readonly effective: EffectiveConfiguration | undefined;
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
  const { isRunning, run } = useAction(() => call('post', `${APPLICATION}/reveal`, { path: scope, body: { path } }), {
    done: () => `Revealed ${path}`,
    onDone: ({ value }) => show(typeof value === 'string' ? value : JSON.stringify(value)),
  });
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

const NAMES_MAX = 5;
const GROUPS_MAX = 5;

interface RunningReleasesProps {
  readonly scope: Scope;
  /** Of the values that are shown: `RELEASE.DEFAULTS`. */
  readonly revision: string;
}

/** Who runs the published values, and how the documents of all others differ from them. */
function RunningReleases({ scope, revision }: RunningReleasesProps): React.JSX.Element | null {
  const subscribers = useSubscribers(scope)?.subscribers;
  if (subscribers === undefined) return null;
  if (subscribers.length === 0) return <Text size="sm">No subscriber is present, so what runs is unknown.</Text>;
  const [release = 0, defaultsRelease = 0] = revision.split('.').map(Number);
  const others = runningGroups(subscribers).filter(
    (group) => group.release !== release || group.defaultsRelease !== defaultsRelease,
  );
  const count = subscribers.length - others.reduce((sum, { names }) => sum + names.length, 0);
  return (
    <Stack gap="sm">
      {others.slice(0, GROUPS_MAX).map(({ names, ...runs }) => (
        <Alert
          key={`${runs.release}.${runs.defaultsRelease}`}
          color="yellow"
          title={`${countOf(names.length, 'instance')} on ${describe(runs.release, runs.defaultsRelease)}`}
        >
          <Text size="sm" mb="xs">
            {names.slice(0, NAMES_MAX).map(shortenIds).join(', ')}
            {names.length > NAMES_MAX && ` and ${names.length - NAMES_MAX} more`}. Compared with the values below:
          </Text>
          {runs.release !== release && <ReleaseDiff scope={scope} from={release} to={runs.release} />}
          {runs.defaultsRelease !== defaultsRelease && (
            <ReleaseDiff scope={{ ...scope, application: DEFAULTS }} from={defaultsRelease} to={runs.defaultsRelease} />
          )}
        </Alert>
      ))}
      <Text size="sm" fw={600}>
        {count} of {countOf(subscribers.length, 'instance')} on {describe(release, defaultsRelease)}:
      </Text>
    </Stack>
  );
}

const describe = (release: number, defaultsRelease: number): string =>
  `${release === 0 ? 'no release' : `release ${release}`}${defaultsRelease === 0 ? '' : ` with defaults ${defaultsRelease}`}`;
