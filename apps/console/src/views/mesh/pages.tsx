import { Alert, Anchor, NativeSelect, SimpleGrid, Skeleton, Stack, Tabs, Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useIdentity, wholeNamespacesOf } from '../../common/access/identity.js';
import { path } from '../../common/api/request.js';
import type { MeshStatus, ProxyStatus, ServicePolicy } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { useNowMs } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Empty } from '../../common/ui/empty.js';
import { Facts } from '../../common/ui/facts.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { describeAge, describeDuration, describeTime } from '../../common/ui/time.js';
import { toView } from '../../common/ui/to-view.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { describeProblems, describeRule } from './describe-mesh.js';

const REFRESH_MS = 3_000;
const TABS = ['proxies', 'rules', 'authority'];

/** `/mesh`: the proxies and rules of one namespace, and the certificate authority. */
export default function MeshPage(): React.JSX.Element {
  const [tab, setTab] = useUrlState('tab', 'proxies', TABS);
  const granted = wholeNamespacesOf(useIdentity());
  const first = granted.includes('*') ? 'default' : (granted[0] ?? 'default');
  const [namespace, setNamespace] = useUrlState('namespace', first);
  const known = useAnswer('/v1/config/namespaces').data?.namespaces ?? [];
  const { data, problem, reload } = useAnswer('/v1/mesh/namespaces/{namespace}', {
    path: { namespace },
    refreshMs: REFRESH_MS,
  });
  const release = data && (
    <Anchor component={Link} href={toView(path`/configuration/${namespace}/mesh`)}>
      {data.release === 0 ? 'No policies yet' : `Release ${data.release}`}
      {data.rolloutRelease !== undefined && `, rolling out ${data.rolloutRelease}`}
    </Anchor>
  );
  const namespaces = (
    <NativeSelect
      aria-label="Namespace"
      data={[...new Set([first, namespace, ...known])].sort()}
      value={namespace}
      onChange={(event) => setNamespace(event.currentTarget.value)}
    />
  );
  const loading = problem === undefined && <Skeleton h={200} />;
  return (
    <Page title="Mesh" info={release} actions={namespaces}>
      <ProblemNotice problem={problem} retry={reload} />
      <Tabs value={tab} onChange={(next) => setTab(next ?? 'proxies')} keepMounted={false}>
        <Tabs.List mb="md">
          <Tabs.Tab value="proxies">Proxies</Tabs.Tab>
          <Tabs.Tab value="rules">Rules</Tabs.Tab>
          <Tabs.Tab value="authority">Certificate authority</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="proxies">{data ? <ProxyList proxies={data.proxies} /> : loading}</Tabs.Panel>
        <Tabs.Panel value="rules">{data ? <RuleList status={data} /> : loading}</Tabs.Panel>
        <Tabs.Panel value="authority">
          <Authorities />
        </Tabs.Panel>
      </Tabs>
    </Page>
  );
}

const AUTHORITIES_REFRESH_MS = 10_000;
const TITLES = { pending: 'Next authority', signing: 'Signing authority', retiring: 'Former authority' } as const;

/** The trusted certificate authorities: one, or several during a rotation. */
function Authorities(): React.JSX.Element {
  const { data, problem, reload } = useAnswer('/v1/identity', { refreshMs: AUTHORITIES_REFRESH_MS });
  if (data?.enabled === false) {
    return <Empty title="This platform issues no certificates">Set platform.identity.enabled to use mutual TLS.</Empty>;
  }
  return (
    <Stack>
      <ProblemNotice problem={problem} retry={reload} />
      {data?.problem !== undefined && (
        <Alert color="red" title="This platform cannot read the certificate authority">
          {data.problem}
        </Alert>
      )}
      <SimpleGrid cols={{ base: 1, md: 2 }}>
        {data?.authorities.map(({ expiresAtMs, id, isBuiltIn, signsFromMs, state, subject, trustedUntilMs }) => (
          <Card key={id} title={TITLES[state]} aside={<Expiry atMs={expiresAtMs} />}>
            <Facts
              facts={[
                ['trust domain', data.trustDomain],
                ['subject', subject],
                ['origin', isBuiltIn ? 'built in' : 'imported'],
                ['fingerprint', id],
                ['signs from', state === 'retiring' ? undefined : describeTime(signsFromMs)],
                ['certificates last', state === 'signing' ? describeDuration(data.certificateLifetimeMs) : undefined],
                ['trusted until', trustedUntilMs && describeTime(trustedUntilMs)],
              ]}
            />
          </Card>
        ))}
      </SimpleGrid>
    </Stack>
  );
}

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
function ProxyList({ proxies }: { readonly proxies: readonly ProxyStatus[] }): React.JSX.Element {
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

/** Who may call each service. */
function RuleList({ status }: { readonly status: MeshStatus }): React.JSX.Element {
  const { defaults, error, policies, release } = status;
  const others = { ...defaults, allow: defaults.defaultDeny ? [] : undefined, deny: [] };
  return (
    <Stack>
      {error !== undefined && (
        <Alert color="red" title={`Release ${release} is invalid; new proxies get the rules below`}>
          {error}
        </Alert>
      )}
      <Text size="sm" c="dimmed">
        Only instances with a sidecar or an xDS-enabled gRPC server enforce these rules. <code>corral mesh check</code>{' '}
        names the others.
      </Text>
      <SimpleGrid cols={{ base: 1, md: 2 }}>
        {policies.map((policy) => (
          <PolicyCard key={policy.service} {...policy} />
        ))}
        <PolicyCard {...others} service={policies.length === 0 ? 'All services' : 'All other services'} />
      </SimpleGrid>
    </Stack>
  );
}

function PolicyCard({ allow, audit, deny, mtls, service }: ServicePolicy): React.JSX.Element {
  const allowed = allow === undefined ? `every caller${deny.length > 0 ? ' that is not denied' : ''}` : linesOf(allow);
  // A caller without an identity could be any of the denied services.
  const denied = deny.map((rule) => ({ ...rule, plaintext: mtls === 'permissive' }));
  return (
    <Card title={service} aside={audit && <Dot color="yellow">audit: rules are not enforced</Dot>}>
      <Facts
        facts={[
          ['mutual TLS', mtls === 'strict' ? 'required' : 'optional (permissive)'],
          ['denied', linesOf(denied)],
          ['allowed', allowed ?? 'no caller'],
        ]}
      />
    </Card>
  );
}

function linesOf(rules: ServicePolicy['deny']): ReactNode {
  return rules.length === 0 ? undefined : rules.map((rule, index) => <div key={index}>{describeRule(rule)}</div>);
}

/** The time that a certificate has left. */
function Expiry({ atMs }: { readonly atMs: number }): React.JSX.Element {
  const leftMs = atMs - useNowMs();
  return (
    <Dot color={leftMs > 0 ? 'green' : 'red'} title={describeTime(atMs)}>
      {leftMs > 0 ? `${describeDuration(leftMs)} left` : `expired ${describeAge(-leftMs)}`}
    </Dot>
  );
}
