import { Badge, Button, Group, Loader, Select, SimpleGrid, Text } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../../common/access/identity.js';
import type { ReleaseInfo, ScopeStatus } from '../../../common/api/types.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { Ago } from '../../../common/ui/ago.js';
import { Empty } from '../../../common/ui/empty.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { describeRejections, rejectionsOf } from '../running.js';
import { APPLICATION, DEFAULTS, idOf, type Scope } from '../scope.js';
import { useSubscribers } from '../use-scopes.js';
import classes from './history-tab.module.css';
import { ReleaseDiff } from './release-diff.js';
import { askToRevert } from './revert.js';
import { askToRollBack } from './roll-back.js';

const PAGE = 50;
const PAGE_MAX = 200;

interface HistoryTabProps {
  readonly scope: Scope;
  readonly status: ScopeStatus;
}

/** The releases, and how any two of them differ. */
export function HistoryTab({ scope, status: { release: current, rollout } }: HistoryTabProps): React.JSX.Element {
  const may = useMay();
  const [limit, setLimit] = useState(PAGE);
  const { data } = useAnswer(`${APPLICATION}/releases`, {
    path: scope,
    query: { limit },
    after: `${current} ${rollout?.release}`,
  });
  const subscribers = useSubscribers(scope)?.subscribers ?? [];
  const [selected, select] = useUrlState('release');
  const [against, compareWith] = useUrlState('from');
  if (data === undefined) return <Loader aria-label="Loading" />;
  const { releases } = data;
  const shown = releases.find(({ release }) => `${release}` === selected) ?? releases[0];
  if (shown === undefined) return <Empty title="No releases yet" />;
  // A comparison that was chosen for a later release would show this one backwards.
  const from = against === '' || Number(against) >= shown.release ? shown.parent : Number(against);
  const titles = [from === 0 ? 'Before' : `Release ${from}`, `Release ${shown.release}`] as const;
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }}>
      <div>
        <ol className={classes['releases']}>
          {releases.map((each) => (
            <li key={each.release}>
              <button type="button" aria-pressed={each === shown} onClick={() => select(`${each.release}`)}>
                <ReleaseLine
                  release={each}
                  rejections={rejectionsOf(subscribers, each.release, scope.application === DEFAULTS)}
                  note={noteOf(each.release, current, rollout?.release)}
                />
              </button>
            </li>
          ))}
        </ol>
        {releases.length === limit && limit < PAGE_MAX && (
          <Button variant="default" size="xs" mt="sm" onClick={() => setLimit(PAGE_MAX)}>
            Older releases
          </Button>
        )}
      </div>
      <div>
        <Group justify="space-between" mb="sm">
          <Select
            aria-label="Compare with"
            data={[0, ...releases.map(({ release }) => release)]
              .filter((release) => release < shown.release)
              .map((release) => ({
                value: `${release}`,
                label: release === 0 ? 'Since the beginning' : `Since release ${release}`,
              }))}
            value={`${from}`}
            onChange={(next) => compareWith(next === null || next === `${shown.parent}` ? '' : next)}
            allowDeselect={false}
            w={200}
          />
          {rollout === undefined && may('editor', { namespace: scope.namespace }) && (
            <WaysBack scope={scope} shown={shown} current={current} />
          )}
        </Group>
        <ReleaseDiff scope={scope} from={from} to={shown.release} byKey titles={titles} />
      </div>
    </SimpleGrid>
  );
}

function WaysBack({
  scope,
  shown: { changes, release, withdrawn },
  current,
}: {
  readonly scope: Scope;
  readonly shown: ReleaseInfo;
  readonly current: number;
}): React.JSX.Element {
  return (
    <Group gap="xs">
      {current > 0 && changes.length > 0 && withdrawn === undefined && (
        <Button variant="default" onClick={() => askToRevert(scope, release)}>
          Revert {release} …
        </Button>
      )}
      {(release < current || current === 0) && (
        <Button variant="default" onClick={() => askToRollBack(scope, release, current)}>
          Roll back to {release} …
        </Button>
      )}
    </Group>
  );
}

const noteOf = (release: number, current: number, next: number | undefined): string | undefined =>
  release === current ? 'current' : release === next ? 'rolling out' : undefined;

function ReleaseLine({
  release: { approvedBy, author, changes, comment, createdAtMs, emergency, promotedFrom, release, withdrawn },
  note,
  rejections,
}: {
  readonly release: ReleaseInfo;
  readonly note: string | undefined;
  readonly rejections: readonly string[];
}): React.JSX.Element {
  return (
    <>
      <Text size="sm" component="span" display="block">
        <b>{release}</b>{' '}
        {emergency === true && (
          <Badge component="span" size="sm" color="red" variant="light" tt="none" mr={4}>
            emergency
          </Badge>
        )}
        {comment || changes.map((change) => `${change.kind} ${idOf(change)}`).join(', ')}
      </Text>
      <Text size="xs" c="dimmed" component="span">
        {author}, <Ago atMs={createdAtMs} />
        {promotedFrom && `, promoted from ${promotedFrom}`}
        {approvedBy && `, approved by ${approvedBy.replace(/^token:/, '')}`}
        {note && `, ${note}`}
      </Text>
      {rejections.length > 0 && (
        <Text size="xs" c="dimmed" component="span" display="block" lineClamp={3}>
          <Badge component="span" size="sm" color="red" variant="light" tt="none">
            {describeRejections(rejections.length)}
          </Badge>{' '}
          {rejections[0]}
        </Text>
      )}
      {withdrawn !== undefined && (
        <Text size="xs" c="dimmed" component="span" display="block">
          <Badge component="span" size="sm" variant="default" tt="none">
            withdrawn
          </Badge>{' '}
          {withdrawn}
        </Text>
      )}
    </>
  );
}
