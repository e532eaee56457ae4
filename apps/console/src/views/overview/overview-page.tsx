import type { EnsembleView, ProblemList, RolloutList } from '@corral/platform/internal';
import { SimpleGrid, Stack } from '@mantine/core';
import { useSees } from '../../common/access/identity.js';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { EventsCard } from '../../common/events/events-card.js';
import { useLive } from '../../common/live/use-live.js';
import { useSummary } from '../../common/registry/summary.js';
import { Card } from '../../common/ui/card.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { Approvals } from './approvals.js';
import { EnsemblePicture } from './ensemble-picture.js';
import { Rollouts } from './rollouts.js';
import { ServiceTiles } from './service-tiles.js';
import { Traffic } from './traffic.js';
import { Verdict } from './verdict.js';

const REFRESH_MS = 5_000;
const PROBLEMS_MS = 2_500;

/** Is everything all right? */
export function OverviewPage(): React.JSX.Element {
  const sees = useSees();
  const ensemble = useLive<EnsembleView>('v1/ensemble/watch');
  const summary = useSummary();
  const { data: rollouts } = useAnswer<RolloutList>('v1/config/rollouts', { refreshMs: REFRESH_MS });
  const found = useAnswer<ProblemList>('v1/overview/problems', { refreshMs: PROBLEMS_MS });
  // In an outage, the last known problems stay, and the verdict says that they are not confirmed.
  const isConfirmed = useIsConfirmed();
  const isChecked = found.data !== undefined || found.problem !== undefined;
  const members = ensemble.data?.members ?? [];
  const services = summary.data?.services ?? [];
  return (
    <Page title="Overview">
      <ProblemNotice problem={ensemble.data === undefined ? ensemble.problem : undefined} />
      {ensemble.data !== undefined && summary.data !== undefined && isChecked && (
        <Verdict
          members={members}
          services={services}
          problems={found.problem === undefined || !isConfirmed ? found.data?.problems : undefined}
        />
      )}
      <Approvals />
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Stack>
          <Card title="Ensemble">
            <EnsemblePicture members={members} />
          </Card>
          {sees(['services']) && <ServiceTiles services={services} isReady={summary.data !== undefined} />}
        </Stack>
        <Stack>
          <Traffic />
          <Rollouts rollouts={rollouts?.rollouts ?? []} />
          <EventsCard />
        </Stack>
      </SimpleGrid>
    </Page>
  );
}
