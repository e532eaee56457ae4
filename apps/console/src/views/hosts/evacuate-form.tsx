import type { Evacuation } from '@corral/platform/internal';
import { NumberInput, Skeleton } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { asProblem } from '../../common/api/problem.js';
import { path, request } from '../../common/api/request.js';
import { useAction } from '../../common/api/use-action.js';
import { Form } from '../../common/ui/form.js';
import { EvacuationSteps } from './evacuation-steps.js';

/** Shows a dry run, and starts the evacuation. */
export function EvacuateForm({
  host,
  close,
}: {
  readonly host: string;
  readonly close: () => void;
}): React.JSX.Element {
  const [typed, setTyped] = useState<number | string>('');
  const minHealthy = typed === '' ? undefined : Number(typed);
  const put = (dryRun: boolean): Promise<Evacuation> =>
    request(path`v1/evacuations/${host}`, { method: 'PUT', body: { dryRun, minHealthy } });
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
