import { Anchor, Stack, Text } from '@mantine/core';
import { Link } from 'wouter';
import { path } from '../../common/api/request.js';
import { InstancesBar } from '../../common/registry/instances-bar.js';
import type { ServiceStatus } from '../../common/registry/summary.js';
import { Card } from '../../common/ui/card.js';
import { Command } from '../../common/ui/command.js';
import { Lines } from '../../common/ui/lines.js';

const SHOWN_MAX = 10;
const SEVERITY: Readonly<Record<string, number>> = { unserved: 0, degraded: 1 };

/** The services that most need a look, then the largest. */
export function ServiceTiles({
  services,
  isReady,
}: {
  readonly services: readonly ServiceStatus[];
  readonly isReady: boolean;
}): React.JSX.Element {
  const severityOf = ({ condition }: ServiceStatus): number => SEVERITY[condition?.state ?? ''] ?? 2;
  const shown = [...services]
    .sort((a, b) => severityOf(a) - severityOf(b) || b.instances - a.instances)
    .slice(0, SHOWN_MAX);
  const all = (
    <Anchor component={Link} href="/services" size="sm">
      All {services.length}
    </Anchor>
  );
  return (
    <Card title="Services" aside={services.length > 0 && all}>
      {isReady && services.length === 0 && (
        <Stack gap="xs" align="flex-start">
          <Text size="sm" c="dimmed">
            No service is registered. This registers one:
          </Text>
          <Command>{`corral service register quotes 127.0.0.1:8080 --url ${document.baseURI.replace(/\/$/, '')}`}</Command>
        </Stack>
      )}
      <Lines>
        {shown.map((summary) => (
          <li key={summary.service}>
            <Anchor component={Link} href={path`/services/${summary.service}`} truncate size="sm">
              {summary.service}
            </Anchor>
            <InstancesBar summary={summary} />
          </li>
        ))}
      </Lines>
    </Card>
  );
}
