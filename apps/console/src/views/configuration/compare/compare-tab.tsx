import { portableKeyOf } from '@corral/serving/rules';
import { Button, Group, Select, Skeleton, Stack, Text } from '@mantine/core';
import { useLocation } from 'wouter';
import { path } from '../../../common/api/request.js';
import type { EffectiveKey } from '../../../common/api/types.js';
import { environment, type EnvironmentLink, otherEnvironments } from '../../../common/environment.js';
import type { Column } from '../../../common/table/table.js';
import { Empty } from '../../../common/ui/empty.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { countOf } from '../../../common/ui/words.js';
import { KeyTags, KeyValue, LastChange, Line } from '../keys/cells.js';
import { useKeys } from '../keys/use-keys.js';
import { DEFAULTS, nameOf, type Scope } from '../scope.js';
import { useApplications } from '../use-scopes.js';
import { Differences } from './differences.js';
import { KeyChooser } from './key-chooser.js';
import { fragmentOf, type Promotion } from './promotion.js';

/** Browsers refuse a much longer address. */
const LINK_LENGTH_MAX = 1_000_000;

/** Compares the application with itself in another namespace or environment, and promotes chosen keys there. */
export function CompareTab({
  scope,
  revision,
}: {
  readonly scope: Scope;
  readonly revision: string;
}): React.JSX.Element {
  const [, navigate] = useLocation();
  const applications = useApplications().data?.applications;
  const { data, picker, problem, profiles, reload } = useKeys(scope, revision);
  const [chosen, choose] = useUrlState('with');
  if (data === undefined || applications === undefined)
    return problem === undefined ? <Skeleton h={200} /> : <ProblemNotice problem={problem} retry={reload} />;
  // The namespaces that already have the application come first.
  const namesakes = applications.filter(({ application }) => application === scope.application);
  const namespaces = [...new Set([...namesakes, ...applications].map(({ namespace }) => namespace))].filter(
    (each) => each !== scope.namespace,
  );
  const targets = [
    ...otherEnvironments.map(({ name }) => ({ value: `${name}:`, label: `Environment ${name}` })),
    ...namespaces.map((name) => ({ value: name, label: `Namespace ${name}` })),
  ];
  const other = (targets.find(({ value }) => value === chosen) ?? targets[0])?.value;
  if (other === undefined)
    return (
      <Empty title="Nothing to compare with">
        There is no other namespace, and the setting platform.environment.links names no other environment.
      </Empty>
    );
  const link = otherEnvironments.find(({ name }) => `${name}:` === other);
  const source = scope.application === DEFAULTS ? scope.namespace : nameOf(scope);
  const from = `${environment.name ?? location.host}:${source} release ${data.release}`;
  return (
    <Stack gap="sm">
      <Group align="flex-end" gap="sm">
        <Select
          label="Compare with, and promote to"
          data={targets}
          value={other}
          onChange={(next) => choose(next ?? '')}
          allowDeselect={false}
          w={260}
        />
        {picker}
      </Group>
      {link === undefined ? (
        <Differences
          key={other}
          promotion={{ from, profiles, keys: data.keys.map(portableKeyOf) }}
          source={scope}
          target={{ ...scope, namespace: other }}
          onDone={() => navigate(path`/${other}/${scope.application}`)}
        />
      ) : (
        <Outgoing scope={scope} link={link} from={from} profiles={profiles} keys={data.keys} />
      )}
    </Stack>
  );
}

const COLUMNS: readonly Column<EffectiveKey>[] = [
  {
    name: 'value',
    title: 'Value',
    cell: (key) => (
      <Line>
        <KeyValue text={key.text} />
        <KeyTags of={key} />
      </Line>
    ),
  },
  { name: 'changed', title: 'Last change', width: '22%', isExtra: true, cell: (key) => <LastChange of={key} /> },
];

interface OutgoingProps extends Promotion {
  readonly scope: Scope;
  readonly link: EnvironmentLink;
  readonly keys: readonly EffectiveKey[];
}

/** This console has no credentials for another environment, so it only collects the keys, and that one compares them. */
function Outgoing({ scope, link, from, profiles, keys }: OutgoingProps): React.JSX.Element {
  const action = (chosen: readonly EffectiveKey[]): React.JSX.Element => {
    const href =
      link.url +
      path`/configuration/${scope.namespace}/${scope.application}` +
      fragmentOf({ from, profiles, keys: chosen.map(portableKeyOf) });
    const label = `Review ${countOf(chosen.length, 'key')} in ${link.name}`;
    if (href.length > LINK_LENGTH_MAX) return <Button disabled>Too many keys for one link</Button>;
    return chosen.length === 0 ? (
      <Button disabled>{label}</Button>
    ) : (
      <Button component="a" href={href}>
        {label}
      </Button>
    );
  };
  return (
    <>
      <Text size="sm" c="dimmed">
        These are the values here, the latest changes first. To see the values of {link.name} beside them, tick keys or
        select all, and press Review: its console shows the differences, and releases nothing until you confirm. Secrets
        never travel in a link, so set them in {link.name}.
      </Text>
      <KeyChooser
        label="Keys"
        rows={[...keys].sort((a, b) => (b.changed?.atMs ?? 0) - (a.changed?.atMs ?? 0))}
        columns={COLUMNS}
        action={action}
        choiceOf={({ isEnvironmentKey, isSecret }) => (isSecret ? 'none' : isEnvironmentKey ? 'alone' : 'any')}
      />
    </>
  );
}
