import { Text } from '@mantine/core';

/** Why a list of callers may be incomplete. */
export function CallerGaps({ gaps = [] }: { readonly gaps: readonly string[] | undefined }): React.JSX.Element | null {
  if (gaps.length === 0) return null;
  return (
    <Text size="xs" c="dimmed" mt="xs">
      There may be further callers: {gaps.join('; ')}.
    </Text>
  );
}
