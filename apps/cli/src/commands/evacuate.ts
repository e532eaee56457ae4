import { Option } from '@commander-js/extra-typings';
import {
  type Evacuation,
  type EvacuationStep,
  type HostsApi,
  isProblem,
  isTransient,
  type RequestOf,
} from '@corral/api';
import { type DefineCommand, notes } from '../command-line/command-table.js';
import { durationMs, listed, wholeNumber } from '../command-line/parsers.js';
import { CommandFailedError, UsageError } from '../command.js';
import { hostOf } from '../host/system-host.js';
import { outputOption, type OutputOptions, show } from '../output/output-option.js';
import { type PlatformOptions, viaPlatform } from '../platform/platform-options.js';
import { withApi } from '../platform/with-api.js';
import { printLines, tableOf } from '../print-lines.js';

const TIMEOUT_MS = 120_000;
const TIMEOUT_MS_MAX = 86_400_000;
const ASK_AGAIN_MS_MIN = 200;
/** Each question plans the whole fleet's stops, so a long wait asks less often. */
const ASK_AGAIN_MS_MAX = 800;
/** The pause between two questions is this share of the time waited, within the limits above. */
const ASK_AGAIN_SHARE = 0.01;
/** The last request may run this long beyond the timeout, so that the command can name what is holding up the evacuation. */
const OVERTIME_MS = 5000;

const DESCRIPTION = `Move all work off a host: switch primaries away, move shards, drain instances until their
callers confirm and they are idle, wait for jobs, locks and leaders, and hand over the
ensemble's leadership. Nothing moves back until --undo.

Run it again to resume. Without a host, list the evacuated hosts.`;

const DOUBT_REMEDY = "Give the host's addresses with --address, or use --force if these processes run elsewhere.";
const WAITING_REMEDY =
  'Stop the processes that are named, or use --force to cut off what remains after the fixed wait.';
const ENDED_BY_FORCE: readonly EvacuationStep['kind'][] = ['service', 'job', 'lock', 'semaphore', 'election'];
const MINIMUM_REMEDY = 'Start another instance elsewhere, or lower the minimum with --min-healthy.';

type Options = OutputOptions & PlatformOptions & { readonly timeout?: number };

/** `corral evacuate [HOST]` */
export const evacuateCommand: DefineCommand = (command) =>
  viaPlatform(command)
    .description(DESCRIPTION)
    .argument('[host]', 'its name or address')
    .option('--dry-run', 'show the steps, and change nothing')
    .option('--min-healthy <n>', 'healthy instances that each service must keep; 1', wholeNumber)
    .option('--address <names>', 'further names and addresses of the host; repeatable', listed)
    .option('--force', 'go on although Corral cannot tell whether the host is safe; it is audited')
    .option('--timeout <duration>', 'how long to wait until the host is safe; 2m', durationMs)
    .addOption(
      new Option('--undo', 'put the host back in service').conflicts(['dryRun', 'minHealthy', 'address', 'force']),
    )
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: [
          'corral evacuate web-7 --dry-run',
          'corral evacuate web-7 --timeout 5m',
          'corral evacuate web-7 --undo',
        ],
        exitCodes: {
          0: 'the host can be switched off; with --dry-run, nothing blocks it',
          1: 'it cannot, with the reasons',
        },
      }),
    )
    .action(async (host, { address: addresses, dryRun, force, minHealthy, undo, ...options }) => {
      if (host === undefined && (undo ?? dryRun ?? force ?? minHealthy ?? addresses) !== undefined)
        throw new UsageError('name a host');
      if ((options.timeout ?? 0) > TIMEOUT_MS_MAX) throw new UsageError('--timeout must be at most 24h');
      const run = async (hosts: HostsApi): Promise<void> => {
        if (host === undefined) return list(hosts, options);
        if (!undo)
          return conclude(await follow(hosts, { host, addresses, dryRun, force, minHealthy }, options), options);
        await hosts.undoEvacuation({ host });
        return show(options, { host, state: 'undone' }, () => [`${host} is back in service`]);
      };
      await withApi(options, ({ hosts }) =>
        run(hosts).catch((error: unknown) => {
          throw isProblem(error, 'invalid-input') ? new UsageError(error.message, { cause: error }) : error;
        }),
      );
    });

async function list(hosts: HostsApi, options: Options): Promise<void> {
  const { evacuations } = await hosts.evacuations();
  const time = (ms: number | undefined): string => (ms === undefined ? '-' : new Date(ms).toISOString());
  const rows = evacuations.map((each) => [each.host, each.author, time(each.startedAtMs), time(each.completedAtMs)]);
  await show(options, evacuations, () => tableOf([['host', 'author', 'started', 'completed'], ...rows]));
}

/** Prints each step when it changes. Resolves with the last state that is known. */
async function follow(
  hosts: HostsApi,
  request: RequestOf<HostsApi['evacuate']>,
  options: Options,
): Promise<Evacuation> {
  const { clock } = hostOf(options);
  const { output, timeout: timeoutMs = TIMEOUT_MS } = options;
  const beganAtMs = clock.nowMs();
  const endsAtMs = beganAtMs + timeoutMs;
  const signal = clock.timeout(timeoutMs + OVERTIME_MS);
  let last: Evacuation | undefined;
  do {
    const shown = last === undefined ? [] : linesOf(last);
    try {
      last = withoutOwnHold(await hosts.evacuate({ ...request, startedAtMs: last?.startedAtMs }, { signal }));
      if (output === 'table') await printLines(linesOf(last).filter((line) => !shown.includes(line)));
      if (last.state === 'safe' || last.startedAtMs === undefined) break;
    } catch (error) {
      if (!signal.aborted && (last === undefined || !isTransient(error))) throw error;
    }
    const pauseMs = Math.round((clock.nowMs() - beganAtMs) * ASK_AGAIN_SHARE);
    await clock.sleep(Math.min(ASK_AGAIN_MS_MAX, Math.max(ASK_AGAIN_MS_MIN, pauseMs)));
  } while (clock.nowMs() < endsAtMs);
  if (last !== undefined) return last;
  throw new CommandFailedError(`the state of ${request.host} is unknown: got no answer in time; run the command again`);
}

/** Hosts take turns with their maintenance under `corral lock run`. That lock is released only after this command, so it must not count. */
function withoutOwnHold(evacuation: Evacuation): Evacuation {
  const isOwn = ({ ids, kind, name }: EvacuationStep): boolean =>
    ids.length === 1 && process.env['CORRAL_FENCE_PATH']?.startsWith(`/${kind}s/${name}/`) === true;
  const steps = evacuation.steps.filter((step) => !isOwn(step));
  const isSafe = steps.length < evacuation.steps.length && steps.every(({ state }) => state === 'done');
  return { ...evacuation, steps, ...(isSafe && evacuation.state === 'evacuating' && { state: 'safe' }) };
}

async function conclude(evacuation: Evacuation, options: Options): Promise<void> {
  const { host, startedAtMs, state, steps } = evacuation;
  if (state === 'safe') return show(options, evacuation, () => [`${host} can be switched off`]);
  if (state === 'planned') return show(options, evacuation, () => [`${host} can be evacuated; nothing was changed`]);
  await show(options, evacuation, () => []);
  const open = steps.filter((step) => (state === 'blocked' ? step.state === 'blocked' : step.state !== 'done'));
  const outcome =
    startedAtMs === undefined ? 'Nothing was changed.' : 'Run the command again to keep waiting, or with --undo.';
  const remedies = [
    ...(open.some(({ isDoubt }) => isDoubt) ? [DOUBT_REMEDY] : []),
    ...(open.some((step) => step.kind === 'service' && step.state === 'blocked' && !step.isDoubt)
      ? [MINIMUM_REMEDY]
      : []),
    ...(open.some((step) => ENDED_BY_FORCE.includes(step.kind) && step.state === 'waiting') ? [WAITING_REMEDY] : []),
  ];
  throw new CommandFailedError(
    [
      `${host} must not be switched off:`,
      ...printable(open.map((step) => `  ${textOf(step)}`)),
      ...remedies,
      outcome,
    ].join('\n'),
  );
}

const textOf = ({ detail, kind, name }: EvacuationStep): string =>
  `${kind === 'ensemble' || kind === 'platform' ? kind : `${kind.replace('-', ' ')} ${name}`}: ${detail}`;

const linesOf = ({ steps, warnings }: Evacuation): string[] =>
  printable([
    ...warnings.map((text) => `warning  ${text}`),
    ...steps.map((step) => step.state.padEnd(9) + textOf(step)),
  ]);

/** Makes the lines safe for a terminal, because they contain names that callers choose themselves. */
const printable = (lines: readonly string[]): string[] => tableOf(lines.map((line) => [line]));
