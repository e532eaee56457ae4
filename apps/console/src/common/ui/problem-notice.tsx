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
        <Text size="sm">{withoutCommandLine(problem.message)}</Text>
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

/** The platform's remedies name the flags of the command. These are the controls that do the same in the console. */
const CONTROLS: readonly (readonly [RegExp, string])[] = [
  [/(?:pass|release it(?: now)? with) --force(?: or --emergency REASON)?/gu, 'choose Force'],
  [/pass --type (?:string or --type )?json/gu, 'choose "Change its type"'],
];

const withoutCommandLine = (message: string): string =>
  CONTROLS.reduce((text, [flags, control]) => text.replace(flags, control), message);

function titleOf({ kind, members }: Problem): string {
  if (kind === 'unreachable') return 'The platform is unreachable';
  return typeof members['title'] === 'string' ? members['title'] : 'Request failed';
}
