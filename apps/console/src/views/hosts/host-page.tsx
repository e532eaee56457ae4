import { Button, NumberInput, Skeleton, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useIdentity } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import { asProblem } from '../../common/api/problem.js';
import { path } from '../../common/api/request.js';
import type { Evacuation } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { readOf } from '../../common/api/use-answer.js';
import { EventsCard } from '../../common/events/event-list.js';
import { groupBy } from '../../common/group-by.js';
import { CallerGaps } from '../../common/registry/caller-gaps.js';
import { useCalls, useHosts } from '../../common/registry/use-registry.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Form, openForm } from '../../common/ui/form.js';
import { Lines } from '../../common/ui/lines.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';
import { EvacuationSteps } from './evacuation-steps.js';
import { useEvacuations } from './use-evacuations.js';

/** One host: its evacuation, its events, and who depends on it. */
export function HostPage({ host }: { readonly host: string }): React.JSX.Element {
  const { data, problem } = useHosts();
  const calls = useCalls();
  const { healthy = 0, instances = 0, services = [] } = data?.hosts.find((each) => each.host === host) ?? {};
  const byService = groupBy(calls.data?.edges ?? [], ({ to }) => to);
  const info = instances === 0 ? 'No instance is registered here.' : `${healthy} of ${instances} instances healthy`;
  return (
    <Page title={host} up="All hosts" info={data && info}>
      <ProblemNotice problem={problem ?? calls.problem} />
      <EvacuationCard host={host} />
      <EventsCard host={host} />
      {services.length > 0 && (
        <Card title="Services and their callers">
          <Lines>
            {services.map((service) => (
              <li key={service}>
                <RowLink to={toView(path`/services/${service}`)}>{service}</RowLink>
                <Text size="sm" lineClamp={3}>
                  {byService
                    .get(service)
                    ?.map(({ from = 'unnamed' }) => from)
                    .join(', ') ?? 'none known'}
                </Text>
              </li>
            ))}
          </Lines>
          <CallerGaps gaps={calls.data?.gaps} />
        </Card>
      )}
    </Page>
  );
}

const REFRESH_MS = 2_000;

/** Starts, follows and undoes the evacuation of a host. */
function EvacuationCard({ host }: { readonly host: string }): React.JSX.Element {
  const { isAdminOfEverything: isAdmin } = useIdentity();
  const { data, problem } = useEvacuations();
  const running = data?.evacuations.find((each) => each.host === host);
  return (
    <Card title="Evacuation">
      <ProblemNotice problem={problem} />
      <Text size="sm" mb="xs">
        {running === undefined ? (
          'Moves primaries, shards and traffic away, and says when the host can be switched off.'
        ) : (
          <>
            Started <Ago atMs={running.startedAtMs} /> by {running.author}. Nothing moves back until it is undone.
          </>
        )}
        {!isAdmin && ' It requires the admin role.'}
      </Text>
      {isAdmin && running !== undefined && <Progress key={running.startedAtMs} host={host} />}
      {isAdmin && data !== undefined && running === undefined && (
        <Button
          variant="default"
          onClick={() => openForm(`Evacuate ${host}`, (close) => <EvacuateForm host={host} close={close} />, 'lg')}
        >
          Plan evacuation
        </Button>
      )}
    </Card>
  );
}

/** An old "can be switched off" is dangerous, so nothing is shown from a cache or after a failed request. */
function Progress({ host }: { readonly host: string }): React.JSX.Element {
  const [isUndone, setUndone] = useState(false);
  const undo = useAction(() => call('delete', '/v1/evacuations/{host}', { path: { host } }), {
    done: () => `Undid the evacuation of ${host}`,
    onDone: () => setUndone(true),
  });
  const enabled = !undo.isRunning && !isUndone;
  const { data, error } = useQuery({
    ...readOf('/v1/evacuations/{host}', { path: { host } }),
    enabled,
    refetchInterval: REFRESH_MS,
    retry: false,
    gcTime: 0,
  });
  return (
    <>
      {enabled &&
        (error === null ? data && <EvacuationSteps {...data} /> : <ProblemNotice problem={asProblem(error)} />)}
      <Button variant="default" mt="xs" loading={!enabled} onClick={() => undo.run(undefined)}>
        Undo evacuation
      </Button>
    </>
  );
}

/** Shows a dry run, and starts the evacuation. */
function EvacuateForm({ host, close }: { readonly host: string; readonly close: () => void }): React.JSX.Element {
  const [typed, setTyped] = useState<number | string>('');
  const minHealthy = typed === '' ? undefined : Number(typed);
  const put = (dryRun: boolean): Promise<Evacuation> =>
    call('put', '/v1/evacuations/{host}', { path: { host }, body: { dryRun, minHealthy } });
  const plan = useQuery({
    queryKey: ['evacuation', host, minHealthy],
    queryFn: () => put(true),
    retry: false,
    gcTime: 0,
  });
  // Another evacuation may have begun since the dry run. Then the form stays, and shows the new plan.
  const start = useAction(put, {
    done: ({ startedAtMs }) => (startedAtMs === undefined ? 'Nothing was changed' : `Began to evacuate ${host}`),
    onDone: ({ startedAtMs }) => (startedAtMs === undefined ? undefined : close()),
    showsProblem: true,
  });
  return (
    <Form
      submit="Evacuate"
      color="red"
      onSubmit={() => start.run(false)}
      onCancel={close}
      isValid={plan.isSuccess && plan.data.state !== 'blocked'}
      isRunning={start.isRunning}
      problem={plan.error === null ? start.problem : asProblem(plan.error)}
    >
      <NumberInput
        label="Healthy instances that each service must keep"
        placeholder="Default"
        value={typed}
        onChange={setTyped}
        allowDecimal={false}
        allowNegative={false}
        hideControls
      />
      {plan.isLoading && <Skeleton h={80} />}
      {plan.isSuccess && <EvacuationSteps {...plan.data} />}
    </Form>
  );
}
