import { Group, Text } from '@mantine/core';

/** The name with its picture. A short logo leaves the name out on a phone. */
export function Logo({ isShort = false }: { readonly isShort?: boolean }): React.JSX.Element {
  return (
    <Group gap={10} wrap="nowrap">
      <img src="icon.svg" width={26} height={26} alt="" />
      <Text fw={700} size="lg" {...(isShort && { visibleFrom: 'sm' })}>
        Corral
      </Text>
    </Group>
  );
}
