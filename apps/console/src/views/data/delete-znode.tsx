import type { DescendantCount } from '@corral/platform/internal';
import { Button, Loader, Text } from '@mantine/core';
import { path as apiPath, request } from '../../common/api/request.js';
import { useAction } from '../../common/api/use-action.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Form, openForm } from '../../common/ui/form.js';
import { parentOf } from './paths.js';

interface DeleteProps {
  readonly path: string;
  /** Is given the path above. */
  readonly onDone: (path: string) => void;
}

/** Asks before it deletes, and says how much goes. */
export function DeleteButton({ path, onDone }: DeleteProps): React.JSX.Element {
  const open = (): void =>
    openForm(`Delete ${path}?`, (close) => (
      <Question
        path={path}
        onDone={(parent) => {
          close();
          onDone(parent);
        }}
      />
    ));
  return (
    <Button variant="default" onClick={open}>
      Delete
    </Button>
  );
}

function Question({ path, onDone }: DeleteProps): React.JSX.Element {
  const { data, problem, reload } = useAnswer<DescendantCount>(apiPath`v1/znodes/count?path=${path}`);
  const below = data?.descendants ?? 0;
  const deletion = useAction(
    () => request(apiPath`v1/znodes?path=${path}&descendants=${below}`, { method: 'DELETE' }).catch((error: unknown) => {
      // A child may have been added since the count.
      reload();
      throw error;
    }),
    { done: () => `Deleted ${path}`, onDone: () => onDone(parentOf(path)), showsProblem: true },
  );
  if (data === undefined && problem === undefined) return <Loader aria-label="Counting" />;
  return (
    <Form
      submit={below === 0 ? 'Delete' : `Delete ${(below + 1).toLocaleString('en')} znodes`}
      color="red"
      onSubmit={() => deletion.run(undefined)}
      isRunning={deletion.isRunning}
      isValid={data !== undefined}
      problem={deletion.problem ?? problem}
    >
      <Text>
        {below === 0
          ? 'It has no children. This cannot be undone.'
          : `${below.toLocaleString('en')} znodes below it are deleted too. This cannot be undone.`}
      </Text>
    </Form>
  );
}
