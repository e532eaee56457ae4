import { stateOf } from '@corral/serving/rules';
import { Alert, Code, Drawer, Group, Stack } from '@mantine/core';
import type { CheckResult, CheckState, ServiceInstance } from '../../common/api/types.js';
import { StateBadge } from '../../common/registry/state-badge.js';
import { Ago } from '../../common/ui/ago.js';
import { type Fact, Facts } from '../../common/ui/facts.js';
import { InstanceMenu } from './instance-menu.js';

/** Everything that is known of one instance. */
export function InstanceDetails({
  instance,
  check,
  onClose,
}: {
  readonly instance: ServiceInstance | undefined;
  readonly check: CheckResult | undefined;
  readonly onClose: () => void;
}): React.JSX.Element {
  return (
    <Drawer
      opened={instance !== undefined}
      onClose={onClose}
      position="right"
      size="lg"
      title={instance?.id}
      closeButtonProps={{ 'aria-label': 'Close' }}
    >
      {instance !== undefined && (
        <Stack>
          <Group justify="space-between">
            <StateBadge state={stateOf(instance)} />
            <InstanceMenu instance={instance} />
          </Group>
          {check?.reason !== undefined && (
            <Alert color={check.health === 'warning' ? 'yellow' : 'red'} title={`Health check ${check.health}`}>
              {check.reason}, since <Ago atMs={check.atMs} />
            </Alert>
          )}
          <Facts facts={factsOf(instance)} />
        </Stack>
      )}
    </Drawer>
  );
}

function factsOf(instance: ServiceInstance): readonly Fact[] {
  const { address, check, metadata, port, registeredAtMs, sslPort, tags, version, weight, zone } = instance;
  return [
    ['Address', port === undefined ? address : `${address}:${port}`],
    ['TLS port', sslPort],
    ...Object.entries(instance.ports ?? {}).map(([name, number]) => [`Port ${name}`, number] as const),
    ['Zone', zone],
    ['Version', version],
    ['Host', instance.host],
    ['Incarnation', instance.incarnation],
    ['Tags', tags?.join(', ')],
    ['Weight', weight],
    ['Registered', <Ago key="at" atMs={registeredAtMs} />],
    ['Kept by', keeperOf(instance)],
    [
      'Check',
      check && (
        <Code key="check" block>
          {JSON.stringify(check, undefined, 2)}
        </Code>
      ),
    ],
    ...(instance.checkResults ?? []).map((result) => checkFact(instance, result)),
    ...Object.entries(metadata).map(([name, value]) => [name, <Code key={name}>{value}</Code>] as const),
  ];
}

function checkFact({ checks }: ServiceInstance, { health, name, reason }: CheckState): Fact {
  const kind = checks?.find((check) => check.name === name)?.kind;
  return [
    `Check ${name}${kind === undefined ? '' : ` (${kind})`}`,
    reason === undefined ? health : `${health}: ${reason}`,
  ];
}

function keeperOf({ lease, serviceType }: ServiceInstance): string {
  if (lease !== undefined) return `a lease of ${lease.ttlMs / 1000} s`;
  return serviceType === 'PERMANENT' ? 'a static registration' : 'the session of its process';
}
