import { Alert, Button, List, Stack, Text } from '@mantine/core';
import type { Problem } from '../api/problem.js';

/** Why something could not be shown or done, with what would be right. */
export function ProblemNotice({
  problem,
  retry,
}: {
  readonly problem: Problem | undefined;
  readonly retry?: () => void;
}): React.JSX.Element | null {
  if (problem === undefined) return null;
  const further = problem.errors.filter(({ message }) => !problem.message.includes(message));
  return (
    <Alert color="red" variant="light" title={titleOf(problem)} role="alert">
      <Stack gap="xs" align="flex-start">
        <Text size="sm">{problem.message}</Text>
        {further.length > 0 && (
          <List size="sm">
            {further.map(({ field, message }) => (
              <List.Item key={field}>
                <b>{field}</b> {message}
              </List.Item>
            ))}
          </List>
        )}
        {retry !== undefined && (
          <Button size="xs" variant="default" onClick={retry}>
            Try again
          </Button>
        )}
      </Stack>
    </Alert>
  );
}

function titleOf({ kind, members }: Problem): string {
  if (kind === 'unreachable') return 'The platform is unreachable';
  return typeof members['title'] === 'string' ? members['title'] : 'Request failed';
}
