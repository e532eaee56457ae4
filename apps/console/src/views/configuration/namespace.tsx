import type { ApplicationSummary } from '@corral/platform/internal';
import { Anchor, Badge, Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import { Link } from 'wouter';
import { path } from '../../common/api/request.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Lines } from '../../common/ui/lines.js';
import { PendingApprovals } from './approvals/pending-approvals.js';
import { openPolicy } from './policy-form.js';
import { RejectedBadge } from './rejected-badge.js';
import { DEFAULTS } from './scope.js';

const SHOWN_MAX = 25;

interface NamespaceProps {
  readonly namespace: string;
  /** Its own, with its defaults if they have a release. */
  readonly applications: readonly ApplicationSummary[];
  readonly search: string;
}

/** The applications of a namespace whose names have the search in them; nothing when there are none. */
export function Namespace({ namespace, applications: all, search }: NamespaceProps): React.JSX.Element | null {
  const [isComplete, showAll] = useState(false);
  const applications = all.filter(({ application }) => application !== DEFAULTS);
  const defaults = all.find(({ application }) => application === DEFAULTS) ?? { namespace, application: DEFAULTS };
  const found = applications.filter(({ application }) => `${namespace}/${application}`.toLowerCase().includes(search));
  if (found.length === 0 && search !== '') return null;
  const shown = isComplete ? found : found.slice(0, SHOWN_MAX);
  return (
    <Card
      title={namespace}
      aside={
        <Group gap="xs" wrap="nowrap">
          <Button size="compact-xs" variant="default" onClick={() => openPolicy(namespace)}>
            Policy
          </Button>
          <Badge variant="default">{applications.length}</Badge>
        </Group>
      }
    >
      <PendingApprovals namespace={namespace} />
      <Lines columns="minmax(0, 2fr) minmax(0, 3fr)">
        {[...shown, ...(search === '' ? [defaults] : [])].map(({ application, last }) => (
          <li key={application}>
            <Anchor component={Link} href={path`/${namespace}/${application}`} size="sm" fw={600} truncate>
              {application === DEFAULTS ? 'Defaults for all' : application}
            </Anchor>
            <Text size="sm" c="dimmed" truncate>
              {last === undefined ? (
                'no release yet'
              ) : (
                <>
                  <RejectedBadge scope={{ namespace, application }} release={last.release} />
                  release {last.release}, <Ago atMs={last.createdAtMs} /> by {last.author}
                  {last.comment !== '' && `: ${last.comment}`}
                </>
              )}
            </Text>
          </li>
        ))}
      </Lines>
      {shown.length < found.length && (
        <Button variant="default" size="xs" mt="sm" onClick={() => showAll(true)}>
          Show all {found.length}
        </Button>
      )}
    </Card>
  );
}
