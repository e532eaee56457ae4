import type { MemberView } from '@corral/platform/internal';
import { Badge, Group, Text } from '@mantine/core';
import { mdiAlert, mdiCrown, mdiDatabase, mdiEye } from '@mdi/js';
import { countOf } from '../../common/ui/count-of.js';
import { Icon } from '../../common/ui/icon.js';
import { inOrder, leads } from './ensemble.js';
import classes from './ensemble-picture.module.css';

/** The members: the leader, and what follows it, each with how far it is behind. */
export function EnsemblePicture({ members }: { readonly members: readonly MemberView[] }): React.JSX.Element {
  const all = inOrder(members);
  const leader = all.find(leads);
  const others = all.filter((member) => member !== leader);
  return (
    <div className={classes['ensemble']} data-led={leader !== undefined}>
      {leader !== undefined && <MemberCard member={leader} />}
      {others.length > 0 && (
        <ul className={classes['learners']}>
          {others.map((member) => (
            <li key={`${member.id} ${member.address}`}>
              <MemberCard member={member} />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

function MemberCard({ member }: { readonly member: MemberView }): React.JSX.Element {
  const { address, connections, id, lag, state, trouble, version } = member;
  const icon =
    trouble !== undefined ? mdiAlert : leads(member) ? mdiCrown : state === 'observer' ? mdiEye : mdiDatabase;
  return (
    <div className={classes['member']} data-trouble={trouble !== undefined} data-leads={leads(member)}>
      <Group gap={8} wrap="nowrap" justify="space-between">
        <Group gap={8} wrap="nowrap">
          <Icon path={icon} />
          <Text fw={600} size="sm">
            {id === undefined ? state : `${state} ${id}`}
          </Text>
        </Group>
        {!leads(member) && lag !== undefined && (
          <Badge variant="light" color={trouble === undefined ? 'teal' : 'red'} tt="none">
            {lag === 0 ? 'in sync' : `${lag} behind`}
          </Badge>
        )}
      </Group>
      <Text size="xs" c="dimmed" truncate title={`${address}, ${version ?? 'unknown version'}`}>
        {trouble ??
          [address, connections === undefined ? '' : countOf(connections, 'client')].filter(Boolean).join(' · ')}
      </Text>
    </div>
  );
}
