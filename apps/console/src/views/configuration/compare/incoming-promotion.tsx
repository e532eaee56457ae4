import { Alert, Button, Stack, Text } from '@mantine/core';
import { useEffect } from 'react';
import { Card } from '../../../common/ui/card.js';
import { useDraftList } from '../draft-store.js';
import type { Scope } from '../scope.js';
import { Differences } from './differences.js';
import { type Promotion, promotionIn } from './promotion.js';

const hasSecret = (): boolean => false;

/** Shows the keys that a link from another environment has brought, until they are released or discarded. Otherwise it shows its children. */
export function IncomingPromotion({
  scope,
  children,
}: {
  readonly scope: Scope;
  readonly children: React.ReactNode;
}): React.ReactNode {
  const [{ entries }, change] = useDraftList<Promotion | 'damaged'>('promotion', scope, hasSecret);
  useEffect(() => {
    const take = (): void => {
      const arrived = promotionIn(location.hash);
      if (arrived === undefined) return;
      change((next) => next.set('', arrived));
      history.replaceState(null, '', location.pathname + location.search);
    };
    take();
    addEventListener('hashchange', take);
    return () => removeEventListener('hashchange', take);
  }, [change]);
  const promotion = entries.get('');
  if (promotion === undefined) return children;
  const discard = (): void => change((next) => next.clear());
  return (
    <Card
      title="Draft of a promotion"
      aside={
        <Button size="xs" variant="default" onClick={discard}>
          Discard
        </Button>
      }
    >
      {promotion === 'damaged' ? (
        <Alert color="red">The link is incomplete. Choose the keys again in the other environment.</Alert>
      ) : (
        <Stack gap="sm">
          <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
            The link that you opened offers these values from <b>{promotion.from}</b>
            {promotion.profiles.length > 0 && `, as ${promotion.profiles.join(', ')} sees them`}. Nothing has changed
            here yet.
          </Text>
          <Differences key={JSON.stringify(promotion)} promotion={promotion} target={scope} onDone={discard} />
        </Stack>
      )}
    </Card>
  );
}
