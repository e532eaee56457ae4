import type { MemberView } from '../../common/api/types.js';

/** The leader first, then by id. */
export function inOrder(members: readonly MemberView[]): readonly MemberView[] {
  return [...members].sort((a, b) => Number(leads(b)) - Number(leads(a)) || (a.id ?? 0) - (b.id ?? 0));
}

export const leads = ({ state }: MemberView): boolean => state === 'leader' || state === 'standalone';
