import { Button, Checkbox, Group, Stack } from '@mantine/core';
import { modals } from '@mantine/modals';
import { Fragment, type ReactNode } from 'react';
import type { Problem } from '../api/problem.js';
import { inEnvironment } from '../environment.js';
import { ProblemNotice } from './problem-notice.js';

interface FormProps {
  /** What the button says. */
  readonly submit: string;
  readonly onSubmit: () => void;
  /** Without it there is no second button. */
  readonly onCancel?: () => void;
  readonly isValid?: boolean;
  readonly isRunning?: boolean;
  /** Why the last try failed. */
  readonly problem?: Problem | undefined;
  readonly color?: string;
  /** A further button, at the other end of the row. */
  readonly aside?: ReactNode;
  readonly children: ReactNode;
}

/** Fields, what was wrong with them, and the button; Enter submits as well. */
export function Form(props: FormProps): React.JSX.Element {
  const { children, color, isRunning = false, isValid = true, onCancel, onSubmit, problem, submit } = props;
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        if (isValid) onSubmit();
      }}
    >
      <Stack>
        {children}
        <ProblemNotice problem={problem} />
        <Group justify="flex-end">
          {props.aside}
          {onCancel !== undefined && (
            <Button variant="default" onClick={onCancel}>
              Cancel
            </Button>
          )}
          <Button type="submit" loading={isRunning} disabled={!isValid} {...(color !== undefined && { color })}>
            {submit}
          </Button>
        </Group>
      </Stack>
    </form>
  );
}

let openedCount = 0;

/** Opens a form above the page. It is given what closes it. */
export function openForm(title: string, form: (close: () => void) => ReactNode, size: 'lg' | 'md' | 'xl' = 'md'): void {
  const id = modals.open({
    title: inEnvironment(title),
    size,
    // A stray click must not lose what was typed, or a secret that is shown only once.
    closeOnClickOutside: false,
    closeButtonProps: { 'aria-label': 'Close' },
    // Without a key of its own, a form would get the state of the one that is still closing.
    children: <Fragment key={(openedCount += 1)}>{form(() => modals.close(id))}</Fragment>,
  });
}

export function Option({
  label,
  isOn,
  set,
}: {
  readonly label: string;
  readonly isOn: boolean;
  readonly set: (isOn: boolean) => void;
}): React.JSX.Element {
  return <Checkbox label={label} checked={isOn} onChange={(event) => set(event.currentTarget.checked)} />;
}
