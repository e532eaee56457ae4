import type { Api, EventPage, RequestOf, TimelineEvent } from '@corral/api';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs, durationText, listed } from '../../command-line/parsers.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, type OutputOptions, show, showEvent } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { tableOf } from '../../print-lines.js';

const SINCE_MS = 3_600_000;
const PAGE_SIZE = 1000;
const HEADING = ['TIME', 'KIND', 'SUBJECT', 'HOST', 'EVENT'];
/** A stream cannot know its widest cell. */
const STREAM_WIDTHS = [0, 20, 16, 12, 0];

type Filter = RequestOf<Api['events']['list']>;

/** `corral timeline` */
export const timeline: DefineCommand = (command) =>
  viaPlatform(command)
    .description('Show what happened to instances, releases, groups and servers, in commit order. Times are UTC.')
    .option('--since <duration>', 'how far to look back', durationMs, SINCE_MS)
    .option('--service <name>', 'only this service, and the configuration and groups of its name')
    .option('--host <name>', 'only this host name or address')
    .option('--kind <kinds>', 'only these kinds, such as instance.lost or release', listed)
    .option('--expand', 'list the events of a storm instead of its summary')
    .option('-f, --follow', 'keep printing new events; with -o json, one per line')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral timeline --since 10m --service billing', 'corral timeline --host web-7 --follow -o json'],
      }),
    )
    .action(async ({ expand, follow, host, kind: kinds, service, since, ...options }) => {
      const sinceMs = Math.max(0, Math.floor(hostOf(options).clock.wallClockMs() - since));
      const filter = { expand, host, kinds, service, sinceMs };
      await withApi(options, async (api) => {
        if (follow) return untilStopped(hostOf(options), (signal) => printStream(api, filter, options, signal));
        const events = await readAll(api, filter);
        await show(options, events, () =>
          events.length === 0
            ? [`no matching events in the last ${durationText(since)}`]
            : tableOf([HEADING, ...events.map(cellsOf)]),
        );
      });
    });

async function readAll(api: Api, filter: Filter): Promise<TimelineEvent[]> {
  const events: TimelineEvent[] = [];
  let page: EventPage | undefined;
  do {
    page = await api.events.list({ ...filter, cursor: page?.cursor, limit: PAGE_SIZE });
    events.push(...page.events);
  } while (page.hasMore);
  warnUnlessRecording(page);
  return events;
}

async function printStream(api: Api, filter: Filter, options: OutputOptions, signal: AbortSignal): Promise<void> {
  let isFirst = true;
  for await (const page of api.events.watch(filter, { signal })) {
    if (isFirst) warnUnlessRecording(page);
    isFirst = false;
    for (const event of page.events)
      await showEvent(options, event, () =>
        tableOf([cellsOf(event).map((cell, at) => cell.padEnd(STREAM_WIDTHS[at]!))]),
      );
  }
}

function warnUnlessRecording({ isRecording }: EventPage): void {
  if (!isRecording) console.error('corral: no platform is recording, so recent events are missing');
}

function cellsOf({ atMs, author, host = '-', kind, subject, text }: TimelineEvent): string[] {
  const by = author === undefined || kind === 'operator.acted' ? '' : ` (by ${author})`;
  return [`${new Date(atMs).toISOString().slice(0, 19)}Z`, kind, subject.name, host, text + by];
}
