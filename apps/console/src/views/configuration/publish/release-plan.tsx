import type { ReleasePlan } from '@corral/live-config';
import { Alert, List, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { asProblem } from '../../../common/api/problem.js';
import { request } from '../../../common/api/request.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { describeDuration } from '../../../common/ui/time.js';
import { apiOf, type Scope } from '../scope.js';

const NAMES_MAX = 5;
const EVIDENCE = {
  requests: 'It counts its requests.',
  health: 'It reports its health, but does not count its requests.',
  presence: 'It reports neither its health nor its requests.',
};

/** Shows what the platform would do with a change. The console has no rules of its own about that. */
export function PlanSummary({ scope, change }: { readonly scope: Scope; readonly change: object }): React.JSX.Element {
  const path = `${apiOf(scope)}/release-plan`;
  const { data: plan, error } = useQuery({
    queryKey: [path, change],
    queryFn: ({ signal }) => request<ReleasePlan>(path, { method: 'POST', body: change, signal }),
    retry: false,
    gcTime: 0,
  });
  if (error !== null) return <ProblemNotice problem={asProblem(error)} />;
  if (plan === undefined)
    return (
      <Text size="sm" c="dimmed">
        Planning …
      </Text>
    );
  const { groups = [], rollingOut } = plan;
  const warnings = [
    ...(rollingOut === undefined ? [] : [`Release ${rollingOut} is being rolled out. Wait for it, or abort it.`]),
    ...plan.warnings,
  ];
  return (
    <Stack gap="xs" component="section" aria-label="Plan">
      <Text size="sm">{describeReach(plan)}</Text>
      {groups.length > 0 && (
        <List size="sm">
          {groups.map(describeGroup).map((text) => (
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

function describeReach({ requiresApproval, stages, strategySkipped }: ReleasePlan): string {
  const approval = requiresApproval ? 'Another person must approve this change first. ' : '';
  if (stages === undefined)
    return `${approval}All instances get it at once${strategySkipped === undefined ? '' : `, because ${strategySkipped}`}.`;
  const soakMs = stages.reduce((sum, stage) => sum + stage.soakMs, 0);
  return `${approval}Canaries try it for at least ${describeDuration(soakMs)} before all instances get it. If they fail, it is rolled back.`;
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
