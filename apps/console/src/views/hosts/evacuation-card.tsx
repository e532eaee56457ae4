import type { Evacuation } from '@corral/platform/internal';
import { Button, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useIdentity } from '../../common/access/identity.js';
import { asProblem } from '../../common/api/problem.js';
import { path, request } from '../../common/api/request.js';
import { useAction } from '../../common/api/use-action.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { openForm } from '../../common/ui/form.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { EvacuateForm } from './evacuate-form.js';
import { EvacuationSteps } from './evacuation-steps.js';
import { useEvacuations } from './use-evacuations.js';

const REFRESH_MS = 2_000;

/** Starts, follows and undoes the evacuation of a host. */
export function EvacuationCard({ host }: { readonly host: string }): React.JSX.Element {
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
  const url = path`v1/evacuations/${host}`;
  const [isUndone, setUndone] = useState(false);
  const undo = useAction(() => request(url, { method: 'DELETE' }), {
    done: () => `Undid the evacuation of ${host}`,
    onDone: () => setUndone(true),
  });
  const enabled = !undo.isRunning && !isUndone;
  const { data, error } = useQuery({
    ...{ queryKey: [url], queryFn: () => request<Evacuation>(url) },
    ...{ enabled, refetchInterval: REFRESH_MS, retry: false, gcTime: 0 },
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
