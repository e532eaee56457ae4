import { Group, Paper } from '@mantine/core';
import type { ReactNode } from 'react';

/** Keeps the next step in sight below a long table. */
export function ActionBar({
  label,
  children,
}: {
  readonly label: string;
  readonly children: ReactNode;
}): React.JSX.Element {
  return (
    <Paper
      component="section"
      aria-label={label}
      withBorder
      shadow="md"
      p="sm"
      pos="sticky"
      bottom={0}
      style={{ zIndex: 2 }}
    >
      <Group gap="sm">{children}</Group>
    </Paper>
  );
}
