import { createParser } from 'eventsource-parser';
import { send } from '../api/request.js';

/** An event of a watch. */
export interface LiveEvent {
  /** Such as `full` or `delta`. */
  readonly kind: string;
  readonly data: unknown;
}

/** A watch that is being read. */
export interface Reading {
  readonly signal: AbortSignal;
  /** The id of the last event that was seen: the platform sends what came after it. */
  readonly lastEventId: string | undefined;
  readonly onOpen: () => void;
  /** Called when the platform begins or ceases to serve the watch from what it last knew. */
  readonly onStale: (isStale: boolean) => void;
  readonly onEvent: (event: LiveEvent, id: string | undefined) => void;
}

/** The platform sends the console a comment every 3 s, so a connection that is silent for this long is dead. */
const SILENCE_MS_MAX = 8000;

/**
 * Reads the events of a watch until it ends. The browser's own EventSource cannot send a token, except in the URL.
 * @throws Problem when the platform refuses or does not answer
 */
export async function readEvents(
  path: string,
  { signal, lastEventId, onOpen, onStale, onEvent }: Reading,
): Promise<void> {
  const silence = new AbortController();
  let timer = setTimeout(() => silence.abort(), SILENCE_MS_MAX);
  try {
    const headers = { Accept: 'text/event-stream', ...(lastEventId !== undefined && { 'Last-Event-ID': lastEventId }) };
    const response = await send(path, { headers, signal: AbortSignal.any([signal, silence.signal]) });
    if (response.body === null) return;
    onOpen();
    const parser = createParser({
      onComment: (comment) => void (comment.trim() !== 'alive' && onStale(comment.trim() === 'stale')),
      onEvent: ({ data, event = 'message', id }) => onEvent({ kind: event, data: JSON.parse(data) as unknown }, id),
    });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(timer);
      timer = setTimeout(() => silence.abort(), SILENCE_MS_MAX);
      parser.feed(part.value);
    }
  } finally {
    clearTimeout(timer);
  }
}
