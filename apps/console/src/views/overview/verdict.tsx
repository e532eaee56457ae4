import { Alert, Anchor, Group, List, Text } from '@mantine/core';
import { mdiAlertCircle, mdiCheckCircle } from '@mdi/js';
import { Link } from 'wouter';
import { useIsConfirmed } from '../../common/api/freshness.js';
import type { MemberView, ProblemView, ServiceSummary } from '../../common/api/types.js';
import { Icon } from '../../common/ui/icon.js';
import { countOf, placeOf } from '../../common/ui/words.js';
import { leads } from './ensemble.js';

const SHOWN_MAX = 12;

/** Shows one sentence when everything is healthy, and otherwise a list of the problems, the worst first. */
export function Verdict({
  members,
  services,
  problems,
}: {
  /** What the platform has found, or `undefined` if they could not be read. */
  readonly problems: readonly ProblemView[] | undefined;
  readonly members: readonly MemberView[];
  readonly services: readonly ServiceSummary[];
}): React.JSX.Element {
  const isConfirmed = useIsConfirmed();
  const unknown = { name: 'services, jobs, configuration, shards and failover', trouble: 'could not be checked' };
  const badMembers = [...troublesOf(members), ...(problems === undefined || !isConfirmed ? [unknown] : [])];
  const count = badMembers.length + (problems?.length ?? 0);
  if (count === 0) {
    const instances = services.reduce((sum, { up }) => sum + up, 0);
    return (
      <Group gap="xs" role="status">
        <Text c="teal" component="span" lh={0}>
          <Icon path={mdiCheckCircle} size={22} />
        </Text>
        <Text fw={600}>All systems healthy</Text>
        <Text c="dimmed" size="sm">
          {countOf(members.length, 'member')}
          {services.length > 0 && `, ${countOf(services.length, 'service')}, ${countOf(instances, 'instance')}`}
        </Text>
      </Group>
    );
  }
  const isBroken = badMembers.length > 0 || problems?.some(({ isCritical }) => isCritical) === true;
  return (
    <Alert
      color={isBroken ? 'red' : 'yellow'}
      icon={<Icon path={mdiAlertCircle} />}
      title={count === 1 ? 'One problem needs attention' : `${count} problems need attention`}
      role="status"
    >
      <List size="sm" spacing={2}>
        {badMembers.slice(0, SHOWN_MAX).map(({ name, trouble }) => (
          <List.Item key={name}>
            <b>{name}</b> {trouble}
          </List.Item>
        ))}
        <ProblemItems problems={problems ?? []} />
      </List>
    </Alert>
  );
}

function ProblemItems({ problems }: { readonly problems: readonly ProblemView[] }): React.JSX.Element {
  return (
    <>
      {problems.slice(0, SHOWN_MAX).map((problem) => (
        <List.Item key={`${problem.kind} ${problem.name} ${problem.text}`}>
          <Anchor component={Link} href={placeOf(problem)} inherit fw={600} c="inherit" td="underline">
            {problem.name}
          </Anchor>
          : {problem.text}
        </List.Item>
      ))}
      {problems.length > SHOWN_MAX && <List.Item>and {problems.length - SHOWN_MAX} more problems</List.Item>}
    </>
  );
}

/** Lists what is wrong with the ensemble and with each member. */
function troublesOf(members: readonly MemberView[]): { readonly name: string; readonly trouble: string }[] {
  const troubles = members.flatMap((member) => {
    const { trouble } = member;
    return trouble === undefined ? [] : [{ name: `member ${member.id ?? member.address}`, trouble }];
  });
  if (members.length === 0 || members.some(leads)) return troubles;
  return [
    { name: 'the ensemble', trouble: 'has no leader: writes fail until a majority of members is running' },
    ...troubles,
  ];
}
