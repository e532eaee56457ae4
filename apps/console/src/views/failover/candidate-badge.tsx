import { Badge, Tooltip } from '@mantine/core';
import type { Candidate } from '../../common/api/types.js';
import { shortenIds } from '../../common/ui/words.js';

/** A candidate: active, ready to take over, or not. */
export function CandidateBadge({
  candidate: { id, ineligible, problem = ineligible },
  isActive,
}: {
  readonly candidate: Candidate;
  readonly isActive: boolean;
}): React.JSX.Element {
  const state = isActive ? 'active' : problem === undefined ? 'standby' : 'not ready';
  const color = isActive ? 'teal' : problem === undefined ? 'gray' : 'yellow';
  return (
    <Tooltip label={problem ?? state}>
      <Badge tt="none" size="lg" variant={isActive ? 'filled' : 'light'} color={color} tabIndex={0}>
        {shortenIds(id)} · {state}
      </Badge>
    </Tooltip>
  );
}
