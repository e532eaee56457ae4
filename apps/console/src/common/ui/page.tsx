import { Anchor, Group, Stack, Text, Title } from '@mantine/core';
import { type ReactNode, useEffect } from 'react';
import { Link } from 'wouter';
import { inEnvironment } from '../environment.js';

/** What every page begins with. */
export interface PageProps {
  /** Also the title of the browser's tab. */
  readonly title: string;
  /** Names the first page of the view, on pages below it: `All services`. */
  readonly up?: string;
  /** Beside the title: a badge, or a sentence. */
  readonly info?: ReactNode;
  /** Buttons, the most important one last. */
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

/** A page of a view. */
export function Page({ title, up, info, actions, children }: PageProps): React.JSX.Element {
  useEffect(() => {
    document.title = `${inEnvironment(title)} · Corral`;
  }, [title]);
  return (
    <Stack gap="md">
      {up !== undefined && (
        <Anchor component={Link} href="/" size="sm" mb={-12}>
          ← {up}
        </Anchor>
      )}
      <Group justify="space-between" gap="sm" mih={36}>
        <Group gap="sm" style={{ minWidth: 0 }}>
          <Title order={1} size="h3" style={{ overflowWrap: 'anywhere' }}>
            {title}
          </Title>
          {typeof info === 'string' ? <Text c="dimmed">{info}</Text> : info}
        </Group>
        {actions !== undefined && <Group gap="xs">{actions}</Group>}
      </Group>
      {children}
    </Stack>
  );
}
