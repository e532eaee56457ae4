import type { SessionPage, SessionView } from '../responses.js';

/** What one member tells of the sessions of the ensemble, or why it does not. */
export type MemberPage =
  | { readonly address: string; readonly total: number; readonly sessions: readonly SessionView[] }
  | { readonly address: string; readonly problem: string };

const byId = (a: SessionView, b: SessionView): number => (BigInt(a.id) < BigInt(b.id) ? -1 : 1);

/** Every member knows all sessions, and only one of them how a client is connected. */
export function mergePages(
  pages: readonly MemberPage[],
  { after, limit }: { readonly after: string; readonly limit: number },
): SessionPage {
  const sessions = new Map<string, SessionView>();
  let total = 0;
  for (const page of pages) {
    if ('problem' in page) continue;
    total = Math.max(total, page.total);
    for (const session of page.sessions) {
      const known = sessions.get(session.id);
      const timeoutMs = session.timeoutMs || (known?.timeoutMs ?? 0);
      if (known?.connection === undefined) sessions.set(session.id, { ...session, timeoutMs });
    }
  }
  const next = [...sessions.values()].filter(({ id }) => BigInt(id) > BigInt(after)).sort(byId);
  return { total, sessions: next.slice(0, limit), silent: pages.filter((page) => 'problem' in page) };
}
