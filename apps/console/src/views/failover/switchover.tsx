import { Button, Select, Switch, Text } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import type { FailoverGroup } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { Form, openForm } from '../../common/ui/form.js';
import { useGroup } from './use-group.js';

/** Opens the question for a planned switchover. */
export function SwitchoverButton({ status }: { readonly status: FailoverGroup }): React.JSX.Element | null {
  const may = useMay();
  const { active, candidates, group } = status;
  const hasOthers = candidates.some(({ id }) => id !== active?.id);
  if (!may('writer', { failover: group }) || !hasOthers) return null;
  // Without an active, only force makes one when the group itself does not.
  const isForced = active === undefined && may('admin', { failover: group });
  return (
    <Button
      onClick={() =>
        openForm(`Switch over ${group}`, (close) => (
          <SwitchoverForm group={group} isForcedAtFirst={isForced} onDone={close} />
        ))
      }
    >
      Switch over
    </Button>
  );
}

interface SwitchoverFormProps {
  readonly group: string;
  readonly isForcedAtFirst: boolean;
  readonly onDone: () => void;
}

function SwitchoverForm({ group, isForcedAtFirst, onDone }: SwitchoverFormProps): React.JSX.Element {
  const { data: { active, candidates = [] } = {} } = useGroup(group);
  const may = useMay();
  const [isForced, setIsForced] = useState(isForcedAtFirst);
  const standbys = candidates.filter(({ id, problem }) => id !== active?.id && (isForced || problem === undefined));
  const [to, setTo] = useState<string | null>(null);
  const [acceptsLoss, setAcceptsLoss] = useState(false);
  const targets = standbys.filter(({ id }) => (to ?? id) === id);
  const risks = isForced && targets.every(({ ineligible }) => ineligible !== undefined) ? targets : [];
  const { isRunning, problem, run } = useAction(
    () =>
      call('post', isForced ? '/v1/failover/{group}/failover' : '/v1/failover/{group}/switchover', {
        path: { group },
        body: { ...(to !== null && { to }), ...(risks.length > 0 && acceptsLoss && { acceptDataLoss: true }) },
      }),
    { done: (transition) => `${transition.to} is active`, onDone, showsProblem: true },
  );
  return (
    <Form
      submit="Switch over"
      onSubmit={() => run(undefined)}
      isRunning={isRunning}
      isValid={standbys.length > 0}
      problem={problem}
    >
      <Text size="sm">
        {active === undefined ? 'No candidate is active.' : `${active.id} stops gracefully, then the next one starts.`}
      </Text>
      <Select
        label="Next active"
        placeholder="The best healthy standby"
        data={standbys.map(({ id }) => id)}
        value={to}
        onChange={setTo}
        clearable
        data-autofocus
        {...(standbys.length === 0 && { error: 'No standby is ready to take over' })}
      />
      {may('admin', { failover: group }) && (
        <Switch
          label="Force it"
          description="Even without an active, to an unhealthy standby, or during quarantine"
          checked={isForced}
          onChange={(event) => setIsForced(event.currentTarget.checked)}
        />
      )}
      {risks.length > 0 && (
        <Switch
          color="red"
          label="Accept the loss of data"
          description={risks.map(({ id, ineligible = '' }) => `${id}: ${ineligible}`).join('; ')}
          checked={acceptsLoss}
          onChange={(event) => setAcceptsLoss(event.currentTarget.checked)}
        />
      )}
    </Form>
  );
}
