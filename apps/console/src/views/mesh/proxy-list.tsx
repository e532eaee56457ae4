import { Alert, Stack, Text } from '@mantine/core';
import type { ProxyStatus } from '@corral/platform/internal';
import type { ReactNode } from 'react';
import { type Column, Table } from '../../common/table/table.js';
import { Dot } from '../../common/ui/dot.js';
import { Empty } from '../../common/ui/empty.js';
import { describeProblems } from './describe-mesh.js';
import { Expiry } from './expiry.js';

const PROBLEMS_MAX = 5;
const KINDS = { envoy: 'Envoy', grpc: 'gRPC' } as const;

const COLUMNS: readonly Column<ProxyStatus>[] = [
  { name: 'id', title: 'Proxy', sortBy: ({ id }) => id, cell: ({ id }) => id },
  {
    name: 'service',
    title: 'Service',
    isExtra: true,
    sortBy: ({ service }) => service,
    cell: ({ service }) => service,
  },
  {
    name: 'process',
    title: 'Process',
    isExtra: true,
    isIn: ({ process }) => process !== undefined,
    sortBy: ({ process }) => process?.name,
    cell: ({ process }) => process && <span title={`Incarnation ${process.incarnation}`}>{process.name}</span>,
  },
  {
    name: 'kind',
    title: 'Kind',
    width: 90,
    isExtra: true,
    sortBy: ({ kind }) => kind,
    cell: ({ kind }) => kind && KINDS[kind],
  },
  { name: 'release', title: 'Release', sortBy: ({ release }) => release, cell: releaseOf },
  {
    name: 'certificate',
    title: 'Certificate',
    sortBy: ({ certificateExpiresAtMs }) => certificateExpiresAtMs,
    cell: certificateOf,
  },
];

const keyOf = ({ id }: ProxyStatus): string => id;
const textOf = ({ id, rejection, service }: ProxyStatus): string => `${id} ${service} ${rejection ? 'rejects' : ''}`;

/** The connected proxies, below what they reject or lack. */
export function ProxyList({ proxies }: { readonly proxies: readonly ProxyStatus[] }): React.JSX.Element {
  if (proxies.length === 0) {
    return (
      <Empty title="No proxy is connected" command="corral mesh bootstrap shop > envoy.yaml">
        Envoy and proxyless gRPC get their routes and certificates from the platform.
      </Empty>
    );
  }
  const problems = describeProblems(proxies);
  return (
    <Stack>
      {problems.slice(0, PROBLEMS_MAX).map(({ cause, title }) => (
        <Alert key={`${title} ${cause}`} color="red" title={title} style={{ overflowWrap: 'anywhere' }}>
          {cause}
        </Alert>
      ))}
      {problems.length > PROBLEMS_MAX && <Text size="sm">And {problems.length - PROBLEMS_MAX} more problems.</Text>}
      <Table label="Proxies" rows={proxies} columns={COLUMNS} keyOf={keyOf} textOf={textOf} sorting="id" />
    </Stack>
  );
}

function releaseOf({ rejection, release }: ProxyStatus): ReactNode {
  if (rejection === undefined) return release === 0 ? 'none' : release;
  return (
    <Dot
      color="red"
      title={rejection.error}
    >{`${release === 0 ? '' : `${release}, `}rejects ${rejection.release}`}</Dot>
  );
}

function certificateOf({ certificateError, certificateExpiresAtMs, hasIdentity, kind }: ProxyStatus): ReactNode {
  if (certificateExpiresAtMs !== undefined) return <Expiry atMs={certificateExpiresAtMs} />;
  if (!hasIdentity) return 'none';
  if (certificateError !== undefined)
    return (
      <Dot color="red" title={certificateError}>
        not issued
      </Dot>
    );
  return kind === 'grpc' ? 'from files' : 'not requested yet';
}
