import type { SessionView } from '@corral/platform/internal';
import type { Column } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Dot } from '../../common/ui/dot.js';
import { RowButton } from '../../common/ui/link.js';
import { shortenIds } from '../../common/ui/short-ids.js';
import { describeLatency } from './latency.js';

/** What the table of sessions shows of each. */
export const sessionColumns = (onSelect: (id: string) => void): readonly Column<SessionView>[] => [
  {
    name: 'id',
    title: 'Session',
    width: 180,
    // Ids are hexadecimal numbers.
    sortBy: ({ id }) => Number(id),
    cell: ({ id }) => <RowButton onClick={() => onSelect(id)}>{id}</RowButton>,
  },
  {
    name: 'client',
    title: 'Client',
    width: 170,
    isExtra: true,
    sortBy: ({ connection }) => connection?.address,
    cell: ({ connection }) => connection?.address ?? <Dot color="yellow">disconnected</Dot>,
  },
  {
    name: 'has',
    title: 'Ephemeral znodes',
    sortBy: ({ ephemerals }) => ephemerals[0],
    cell: ({ ephemeralCount, ephemerals: [first], isPlatform }) =>
      isPlatform ? (
        <b>a platform of Corral</b>
      ) : first === undefined ? (
        ''
      ) : (
        `${shortenIds(first)}${ephemeralCount > 1 ? ` and ${ephemeralCount - 1} more` : ''}`
      ),
  },
  {
    name: 'identity',
    title: 'Identity',
    width: 120,
    isExtra: true,
    isIn: ({ connection }) => (connection?.identities ?? []).length > 0,
    sortBy: ({ connection }) => connection?.identities?.join(),
    cell: ({ connection }) => connection?.identities?.join(', ') ?? '',
  },
  {
    name: 'watches',
    title: 'Watches',
    align: 'right',
    width: 100,
    isExtra: true,
    sortBy: ({ connection }) => connection?.watchCount,
    cell: ({ connection }) => connection?.watchCount ?? '',
  },
  {
    name: 'latency',
    title: 'Latency',
    align: 'right',
    width: 100,
    isExtra: true,
    sortBy: ({ connection }) => connection?.latencyMsAvg,
    cell: ({ connection }) => connection && describeLatency(connection.latencyMsAvg),
  },
  {
    name: 'since',
    title: 'Connected',
    width: 130,
    isExtra: true,
    sortBy: ({ connection }) => connection?.connectedAtMs,
    cell: ({ connection }) => connection && <Ago atMs={connection.connectedAtMs} />,
  },
];
