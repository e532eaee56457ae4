import type { Approval } from '@corral/live-config';
import { Anchor, Badge, Text } from '@mantine/core';
import { Link } from 'wouter';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Lines } from '../../common/ui/lines.js';

const REFRESH_MS = 15_000;
const SHOWN_MAX = 20;

/** Lists the proposals that wait for a second person. Nothing is shown if there are none. */
export function Approvals(): React.JSX.Element | null {
  const { data } = useAnswer<{ approvals: readonly Approval[] }>('v1/config/approvals', { refreshMs: REFRESH_MS });
  if (data === undefined || data.approvals.length === 0) return null;
  return (
    <Card title="Awaiting approval" aside={<Badge variant="default">{data.approvals.length}</Badge>}>
      <Lines columns="minmax(0, 1fr) minmax(0, 2fr)">
        {data.approvals
          .slice(0, SHOWN_MAX)
          .map(({ author, comment, createdAtMs, id, scope: { application, namespace } }) => (
            <li key={id}>
              <Anchor
                component={Link}
                href={path`/configuration/${namespace}/${application ?? '_defaults'}`}
                size="sm"
                fw={600}
                style={{ overflowWrap: 'anywhere' }}
              >
                {application === undefined ? `${namespace}, defaults` : `${namespace}/${application}`}
              </Anchor>
              <Text size="sm" c="dimmed" lineClamp={2}>
                {author}, <Ago atMs={createdAtMs} />
                {comment !== '' && `: ${comment}`}
              </Text>
            </li>
          ))}
      </Lines>
    </Card>
  );
}
