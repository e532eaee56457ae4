import { Fieldset, JsonInput, Select, Skeleton, Stack, Switch, TagsInput, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { useIdentity } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import { asProblem } from '../../common/api/problem.js';
import type { NamespacePolicy } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { readOf } from '../../common/api/use-answer.js';
import { Form, openForm } from '../../common/ui/form.js';
import { describeDuration } from '../../common/ui/time.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';

const WATCH_MS = 600_000;
const NONE = '-';
const EXAMPLE = '{"slow": {"stages": [{"select": {"percent": 25}, "soakMs": 600000, "gate": "auto"}]}}';

interface PolicyProps {
  readonly namespace: string;
  readonly onDone: () => void;
}

const POLICY = '/v1/config/namespaces/{namespace}/policy';

/** Shows the rules for all releases of a namespace. An admin can change them. */
export function openPolicy(namespace: string): void {
  openForm(`Policy of ${namespace}`, (close) => <Policy namespace={namespace} onDone={close} />, 'lg');
}

function Policy(props: PolicyProps): React.JSX.Element {
  // A cached policy could show rules that no longer hold.
  const { data, error } = useQuery({ ...readOf(POLICY, { path: { namespace: props.namespace } }), gcTime: 0 });
  if (data !== undefined) return <PolicyForm {...props} stored={data} />;
  return error === null ? <Skeleton h={300} /> : <ProblemNotice problem={asProblem(error)} />;
}

function strategiesIn(text: string): NamespacePolicy['strategies'] | undefined {
  try {
    return { ...(JSON.parse(text.trim() || '{}') as NamespacePolicy['strategies']) };
  } catch {
    return undefined;
  }
}

function PolicyForm({
  namespace,
  stored,
  onDone,
}: PolicyProps & { readonly stored: NamespacePolicy }): React.JSX.Element {
  const mayChange = useMay()('admin', { namespace });
  const [changes, setChanges] = useState<Partial<NamespacePolicy>>({});
  const policy = { ...stored, ...changes };
  const [edited, setText] = useState<string>();
  const text =
    edited ?? (Object.keys(stored.strategies).length === 0 ? '' : JSON.stringify(stored.strategies, undefined, 2));
  const strategies = strategiesIn(text);
  const { isRunning, problem, run } = useAction(
    async () => {
      // Saving replaces the whole policy, and another admin may have changed a rule since the form was opened.
      const newest = await call('get', POLICY, { path: { namespace } });
      const body = { ...newest, ...changes, ...(edited !== undefined && { strategies }) };
      return call('put', POLICY, { path: { namespace }, body });
    },
    { done: () => `Saved the policy of ${namespace}`, onDone, showsProblem: true },
  );
  const fields = (
    <Fieldset variant="unstyled" disabled={!mayChange}>
      <Stack>
        <Rules
          policy={policy}
          strategies={Object.keys({ canary: true, ...(strategies ?? stored.strategies) })}
          onChange={(change) => setChanges({ ...changes, ...change })}
        />
        <JsonInput
          label="Further strategies"
          description="Stages by name, in JSON. The strategy canary always exists."
          placeholder={mayChange ? EXAMPLE : ''}
          value={text}
          onChange={setText}
          error={strategies === undefined && 'must be valid JSON'}
          autosize
          minRows={2}
          maxRows={14}
        />
      </Stack>
    </Fieldset>
  );
  if (!mayChange)
    return (
      <Stack>
        <Text size="sm">Only an admin of {namespace} can change these rules.</Text>
        {fields}
      </Stack>
    );
  return (
    <Form
      submit="Save"
      onSubmit={() => run(undefined)}
      onCancel={onDone}
      isValid={strategies !== undefined}
      isRunning={isRunning}
      problem={problem}
    >
      {fields}
    </Form>
  );
}

interface RulesProps {
  readonly policy: NamespacePolicy;
  readonly strategies: readonly string[];
  readonly onChange: (change: Partial<NamespacePolicy>) => void;
}

function Rules({ policy, strategies, onChange }: RulesProps): React.JSX.Element {
  const {
    emergencyRequiresAdmin = false,
    environmentKeys = [],
    requireApproval,
    requiredStrategy = NONE,
    watchMs,
  } = policy;
  const { isAuthenticated } = useIdentity();
  return (
    <>
      <Switch
        label="A second person must approve each change"
        description={
          isAuthenticated ? undefined : 'This needs tokens, because Corral cannot tell people apart without them.'
        }
        disabled={!isAuthenticated && !requireApproval}
        checked={requireApproval}
        onChange={(event) => onChange({ requireApproval: event.currentTarget.checked })}
      />
      <Switch
        label="Only admins may release in an emergency"
        description="This is always so if changes require approval."
        checked={emergencyRequiresAdmin || requireApproval}
        onChange={(event) => onChange({ emergencyRequiresAdmin: event.currentTarget.checked })}
      />
      <Switch
        label="Let a command that waits for a release also wait for its watch"
        description={`Each release is watched for ${describeDuration(watchMs ?? WATCH_MS)}. It is rolled back if it does harm in that time.`}
        checked={watchMs !== undefined}
        onChange={(event) => onChange({ watchMs: event.currentTarget.checked ? WATCH_MS : undefined })}
      />
      <Select
        label="Required strategy"
        data={[{ value: NONE, label: 'None: the writer chooses' }, ...strategies.filter((name) => name !== NONE)]}
        value={requiredStrategy}
        onChange={(next) => onChange({ requiredStrategy: next === null || next === NONE ? undefined : next })}
        allowDeselect={false}
      />
      <TagsInput
        label="Keys that belong to this environment"
        description="A promotion copies them only if they are chosen one by one. Give keys, sections or patterns such as *.url."
        value={[...environmentKeys]}
        onChange={(next) => onChange({ environmentKeys: next })}
      />
    </>
  );
}
