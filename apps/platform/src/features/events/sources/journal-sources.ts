import { EVENT_PATHS, type EventDraft, type JournalEntry } from '@corral/api/internal';
import { decodeRecord } from '@corral/primitives';
import { intact, type Source } from './source.js';

/** The source of events about what operators did through the API or the CLI. */
export const journalSource: Source<readonly JournalEntry[]> = {
  pattern: EVENT_PATHS.journal,
  factOf: ({ data }) => [...(JSON.parse(data.toString('utf8')) as JournalEntry[])],
  describe({ after = [], before = [] }) {
    const known = new Set(before.map((entry) => JSON.stringify(entry)));
    return after
      .filter((entry) => !known.has(JSON.stringify(entry)))
      .map(({ atMs, by, kind, name, text }) => ({
        kind: 'operator.acted',
        subject: { kind, name },
        atMs,
        author: by,
        text: `${by} ${text}`,
      }));
  },
};

export interface InboxFact extends EventDraft {
  readonly atMs: number;
}

/** Events that their authors have stored with `eventWrite` or `appendEvent`. */
export const inboxSource: Source<InboxFact> = {
  pattern: `${EVENT_PATHS.inbox}/*`,
  reading: 'once',
  factOf: ({ data, stat }) => ({ ...intact(decodeRecord<EventDraft>(data.toString('utf8'))), atMs: stat.ctimeMs }),
  describe: ({ after }) => (after === undefined ? [] : [after]),
};
