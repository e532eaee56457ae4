import { notifications } from '@mantine/notifications';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { asProblem, type Problem } from './problem.js';

/** The second click of a double click may come after the answer to the first, while the form is closing. */
const DOUBLE_CLICK_MS = 600;

/** A write that a person can start. */
export interface Action<Input> {
  readonly run: (input: Input) => void;
  /** While this is true, `run` does nothing, so its button must look busy. */
  readonly isRunning: boolean;
  /** Why the last run failed. */
  readonly problem: Problem | undefined;
}

/** What happens after a write. */
export interface ActionOptions<Input, Output> {
  /** Said when it is done: "Drained pricing-1". */
  readonly done: (output: Output, input: Input) => string;
  readonly onDone?: (output: Output, input: Input) => void;
  /** The caller shows `problem`, so no notification does. */
  readonly showsProblem?: boolean;
}

/** Runs a write, says how it ended, and reads again what the page shows. */
export function useAction<Input, Output>(
  write: (input: Input) => Promise<Output>,
  { done, onDone, showsProblem = false }: ActionOptions<Input, Output>,
): Action<Input> {
  const queries = useQueryClient();
  // Two clicks may come before the next rendering, so the state alone cannot stop the second.
  const isBlocked = useRef(false);
  const [isRunning, setRunning] = useState(false);
  const block = (isOn: boolean): void => setRunning((isBlocked.current = isOn));
  const { error, mutate } = useMutation({
    mutationFn: write,
    onSuccess: (output, input) => {
      setTimeout(() => block(false), DOUBLE_CLICK_MS);
      notifications.show({ message: done(output, input), color: 'teal' });
      // A plan is not asked for again, because its change has just been made.
      void queries.invalidateQueries({ predicate: ({ meta }) => meta?.['isPosted'] !== true });
      onDone?.(output, input);
    },
    onError: (cause) => {
      block(false);
      if (showsProblem) return;
      notifications.show({
        title: 'Request failed',
        message: asProblem(cause).message,
        color: 'red',
        autoClose: 10_000,
      });
    },
  });
  const run = (input: Input): void => {
    if (isBlocked.current) return;
    block(true);
    mutate(input);
  };
  return { run, isRunning, problem: error === null ? undefined : asProblem(error) };
}
