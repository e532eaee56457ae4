import { Alert, Button, Loader } from '@mantine/core';
import { useMay } from '../../common/access/identity.js';
import type { ShardGroup } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { useLive } from '../../common/live/use-live.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { StateBadge } from './groups-page.js';
import { foldOwners } from './owners.js';
import { openPlan } from './plan-preview.js';
import { ShardGrid } from './shard-grid.js';

const REFRESH_MS = 2_000;

/** One group of shards: who has which, live. */
export function GroupPage({ group }: { readonly group: string }): React.JSX.Element {
  const owners = useLive('/v1/sharding/{group}/owners/watch', { path: { group } }, foldOwners);
  const { data: status, problem } = useAnswer('/v1/sharding/{group}', { path: { group }, refreshMs: REFRESH_MS });
  if (status === undefined || owners.data === undefined) {
    const found = problem ?? owners.problem;
    return (
      <Page title={group} up="All groups">
        {found === undefined ? <Loader aria-label="Loading" /> : <ProblemNotice problem={found} />}
      </Page>
    );
  }
  return (
    <Page title={group} up="All groups" info={<StateBadge status={status} />} actions={<PauseButton status={status} />}>
      <ProblemNotice problem={problem} />
      {status.maintenance !== undefined && (
        <Alert color="yellow" title="Lost workers keep their shards for now">
          Many vanished at once: {status.maintenance.lostWorkers.join(', ')}
        </Alert>
      )}
      {status.workers.length === 0 ? (
        <Empty title="The group has no workers">
          A worker is a program with the library, or any other that reports over HTTP.
        </Empty>
      ) : (
        <Card title="Shards by worker">
          <ShardGrid status={status} owners={owners.data} />
        </Card>
      )}
    </Page>
  );
}

function PauseButton({ status: { group, isPaused } }: { readonly status: ShardGroup }): React.JSX.Element | null {
  const may = useMay();
  if (!may('writer', { sharding: group })) return null;
  const title = isPaused ? 'Resume moves' : 'Pause moves';
  return (
    <Button variant="default" onClick={() => openPlan(group, title, { isPaused: !isPaused })}>
      {title}
    </Button>
  );
}
