import { Alert, List, Stack, Text } from '@mantine/core';
import type { ReleasePlan } from '../../../common/api/types.js';
import { describeDuration } from '../../../common/ui/time.js';

const NAMES_MAX = 5;
const EVIDENCE = {
  requests: 'It counts its requests.',
  health: 'It reports its health, but does not count its requests.',
  presence: 'It reports neither its health nor its requests.',
};

/** Shows what the platform would do with a change. The console has no rules of its own about that. */
export function PlanSummary({
  plan,
  isEmergency = false,
}: {
  readonly plan: Partial<ReleasePlan>;
  readonly isEmergency?: boolean;
}): React.JSX.Element {
  const { groups = [], rollingOut, stages = [] } = plan;
  const remedy = isEmergency ? 'This release aborts it.' : 'Wait for it, or abort it, as an emergency does.';
  const warnings = [
    ...(rollingOut === undefined ? [] : [`Release ${rollingOut} is being rolled out. ${remedy}`]),
    ...(plan.warnings ?? []),
  ];
  return (
    <Stack gap="xs" component="section" aria-label="Plan">
      <Text size="sm">{describeReach(plan)}</Text>
      {plan.applications && (
        <Text size="sm">It changes the values of {plan.applications.join(', ') || 'no application'}.</Text>
      )}
      {stages.length > 0 && (
        <List size="sm">
          {[...stages.map(describeStage), ...groups.map(describeGroup)].map((text) => (
            <List.Item key={text}>{text}</List.Item>
          ))}
        </List>
      )}
      {warnings.map((warning) => (
        <Alert key={warning} color="yellow" p="xs">
          {warning}
        </Alert>
      ))}
    </Stack>
  );
}

function describeReach({ requiresApproval, stages, strategySkipped }: Partial<ReleasePlan>): string {
  const approval = requiresApproval ? 'Another person must approve this change first. ' : '';
  if (stages === undefined)
    return `${approval}All instances get it at once${strategySkipped === undefined ? '' : `, because ${strategySkipped}`}.`;
  const soakMs = stages.reduce((sum, stage) => sum + stage.soakMs, 0);
  return `${approval}Canaries try it for at least ${describeDuration(soakMs)} before all instances get it. If they fail, it is rolled back.`;
}

function describeStage(
  { gate, promote, select, soakMs }: NonNullable<ReleasePlan['stages']>[number],
  index: number,
): string {
  const share = 'percent' in select ? `${select.percent} % of the` : 'all';
  const labels =
    'labels' in select
      ? Object.entries(select.labels).map(([key, values]) => ` with ${key}=${[values].flat().join('|')}`)
      : [];
  const end = `${gate === undefined ? '' : `, judged by the gate ${gate}`}${promote === 'manual' ? ', until a person promotes it' : ''}`;
  return `Stage ${index + 1}: ${share} instances${labels.join(' and')} for ${describeDuration(soakMs)}${end}.`;
}

function describeGroup({
  application,
  canaries,
  evidence,
  profiles,
  subscribers,
}: NonNullable<ReleasePlan['groups']>[number]): string {
  const group = `${application}${profiles.length === 0 ? '' : ` with profile ${profiles.join()}`} (${subscribers} running)`;
  if (evidence === undefined) return `${group} has no canary.`;
  return `${group} begins with ${canaries.slice(0, NAMES_MAX).join(', ')}${canaries.length > NAMES_MAX ? ' and others' : ''}. ${EVIDENCE[evidence]}`;
}
