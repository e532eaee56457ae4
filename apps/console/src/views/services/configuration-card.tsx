import type { SubscriberList } from '@corral/platform/internal';
import { Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { countOf } from '../../common/ui/count-of.js';
import { Lines } from '../../common/ui/lines.js';
import { RowLink } from '../../common/ui/link.js';
import { toView } from '../../common/ui/to-view.js';
import type { ServiceConfiguration } from './use-configuration.js';

/** The current release of each application that has the name of the service. */
export function ConfigurationCard({ applications, lists }: ServiceConfiguration): React.JSX.Element {
  return (
    <Card title="Configuration">
      {applications?.length === 0 && (
        <Text size="sm" c="dimmed">
          No application that you may read has the name of this service.
        </Text>
      )}
      <Lines columns="minmax(0, 1fr)">
        {applications?.map(({ application, last, namespace }, at) => (
          <li key={namespace}>
            <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
              <RowLink to={toView(path`/configuration/${namespace}/${application}?tab=history`)} isStrong>
                {namespace}/{application}
              </RowLink>
              {last !== undefined && (
                <>
                  {` release ${last.release} by ${last.author}, `}
                  <Ago atMs={last.createdAtMs} />
                  {last.comment && `: ${last.comment}`}
                </>
              )}
              <Text span display="block" size="xs" c="dimmed">
                {lists[at] && spreadOf(lists[at])}
              </Text>
            </Text>
          </li>
        ))}
      </Lines>
    </Card>
  );
}

function spreadOf({ release, subscribers }: SubscriberList): string {
  const running = subscribers.filter((each) => each.release === release && each.unconfirmed !== true).length;
  const rejecting = subscribers.filter(({ failed }) => failed !== undefined).length;
  const rejections = rejecting === 0 ? '' : `; ${rejecting} rejected a release`;
  return `Release ${release} runs in ${running} of ${countOf(subscribers.length, 'subscriber')}${rejections}`;
}
