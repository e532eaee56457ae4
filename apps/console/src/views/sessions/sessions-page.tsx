import type { SessionView } from '@corral/platform/internal';
import { Alert, Skeleton } from '@mantine/core';
import { useMemo } from 'react';
import { Table } from '../../common/table/table.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { sessionColumns } from './session-columns.js';
import { SessionDetails } from './session-details.js';
import { useOwnerOf, useSessions } from './use-sessions.js';

const FIRST_ORDER = 'id';

const keyOf = ({ id }: SessionView): string => id;
const textOf = ({ connection, ephemerals, id, isPlatform }: SessionView): string =>
  [
    id,
    isPlatform && 'a platform of Corral',
    connection?.address,
    connection?.member,
    ...(connection?.identities ?? []),
    ...ephemerals,
  ]
    .filter(Boolean)
    .join(' ');

/** The clients of the ensemble. */
export function SessionsPage(): React.JSX.Element {
  const [selected, select] = useUrlState('session');
  const [search] = useUrlState('search');
  const [order] = useUrlState('sort', FIRST_ORDER);
  const columns = useMemo(() => sessionColumns(select), [select]);
  const { isLoading, loadMore, problem, reload, sessions, silent, total } = useSessions(
    search !== '' || order !== FIRST_ORDER,
  );
  const owner = useOwnerOf(search.trim());
  return (
    <Page
      title="Sessions"
      info="Clients of the ZooKeeper port. A service that connects to a platform has no session of its own; see Services."
    >
      <ProblemNotice problem={problem} retry={reload} />
      {silent.map(({ address, problem: why }) => (
        <Alert key={address} color="yellow" title={`The clients of ${address} are not known`}>
          It {why}
        </Alert>
      ))}
      {isLoading ? (
        <Skeleton h={200} />
      ) : (
        <Table
          label="Sessions"
          rows={sessions}
          columns={columns}
          keyOf={keyOf}
          textOf={(session) => (session.id === owner ? search : textOf(session))}
          sorting={FIRST_ORDER}
          total={total}
          onEnd={loadMore}
        />
      )}
      <SessionDetails id={selected} onClose={() => select('')} />
    </Page>
  );
}
