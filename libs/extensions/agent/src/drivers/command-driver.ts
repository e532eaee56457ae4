import type { Holdings, Lifecycle, Position, Standbys, Upstream } from '@corral/failover';
import { parseAddress } from '@corral/run';
import { IsDefined, readSection } from '@corral/server-kit';
import type { SectionReader } from '../agent-settings.js';
import type { Driver, DriverContext } from '../driver.js';
import { IsCommand } from '../settings-file.js';
import { requireProgram, runTool, type Tool } from '../tools/run-tool.js';

const STEPS = ['promote', 'demote', 'detach', 'rejoin', 'follow', 'inspect', 'setStandbys'] as const;

type Command = readonly string[];

/** A program and its arguments for each step of the life cycle. */
export type CommandOptions = Readonly<Partial<Record<(typeof STEPS)[number], Command>>> & {
  readonly promote: Command;
  readonly demote: Command;
  /** The working directory of the commands. */
  readonly directory: string;
};

type Variables = Readonly<Record<string, string | number | boolean | undefined>>;

/** Runs the user's scripts. They read their input from `CORRAL_FAILOVER_*` variables, and exit with 0 on success. */
export function commandDriver(options: CommandOptions, { group, id, onDiverged }: DriverContext): Driver {
  const toolOf = ([program = '', ...args]: Command, variables: Variables): Tool => {
    const entries = Object.entries({ GROUP: group, ID: id, ON_DIVERGED: onDiverged, ...variables });
    const env = Object.fromEntries(entries.map(([name, value = '']) => [`CORRAL_FAILOVER_${name}`, String(value)]));
    return { program, args, env, cwd: options.directory };
  };
  const run = async (command: Command, variables: Variables, signal: AbortSignal): Promise<string> =>
    (await runTool(toolOf(command, variables), signal)).trim();
  const { demote, detach, follow, inspect, promote, rejoin, setStandbys } = options;
  const optional: Pick<Lifecycle, Exclude<(typeof STEPS)[number], 'promote' | 'demote'>> = {
    detach: detach && (async (signal) => holdingsIn(await run(detach, {}, signal))),
    rejoin: rejoin && ((active, signal) => run(rejoin, ofActive(active), signal)),
    follow: follow && ((active, signal) => run(follow, ofActive(active), signal)),
    setStandbys: setStandbys && ((standbys, signal) => run(setStandbys, ofStandbys(standbys), signal)),
    inspect:
      inspect &&
      (async (role, signal) => {
        const output = await run(inspect, { ROLE: role }, signal);
        return output === 'waiting' ? { isStreaming: false } : { position: positionIn(output) };
      }),
  };
  return {
    ...optional,
    emergencyStop: toolOf(demote, { GRACEFUL: false }),
    promote: ({ standbys, timeline }, signal) => run(promote, { TIMELINE: timeline, ...ofStandbys(standbys) }, signal),
    demote: ({ isGraceful }, signal) => run(demote, { GRACEFUL: isGraceful }, signal),
    async check() {
      for (const step of STEPS)
        if (options[step] !== undefined) requireProgram(options[step][0] ?? '', `command.${step}`);
    },
  };
}

const ofStandbys = ({ acknowledging, synchronousCount }: Standbys): Variables => ({
  SYNCHRONOUS_COUNT: synchronousCount,
  STANDBYS: acknowledging.join(','),
});

function ofActive({ address, id, isKnown, timeline }: Upstream): Variables {
  const { host, port } = parseAddress(address) ?? {};
  return { ACTIVE_ID: id, ACTIVE_HOST: host, ACTIVE_PORT: port, TIMELINE: timeline, KNOWN: isKnown };
}

function positionIn(output: string): Position | undefined {
  const [, timeline, offset] = /^(\d{1,15}) (\d{1,20})$/.exec(output) ?? [];
  return offset === undefined ? undefined : { timeline: Number(timeline), offset: BigInt(offset) };
}

function holdingsIn(output: string): Holdings {
  const holdings = output === 'unknown' || output === 'complete' ? output : positionIn(output);
  if (holdings !== undefined) return holdings;
  throw new Error(
    `command.detach printed "${output.slice(0, 100)}"; expected "TIMELINE OFFSET", "unknown" or "complete"`,
  );
}

class CommandSettings {
  @IsDefined() @IsCommand promote!: string[];
  @IsDefined() @IsCommand demote!: string[];
  @IsCommand detach?: string[];
  @IsCommand rejoin?: string[];
  @IsCommand follow?: string[];
  @IsCommand inspect?: string[];
  @IsCommand setStandbys?: string[];
}

export const readCommand: SectionReader = (given, file, { synchronousCount }) => {
  const settings = readSection(new CommandSettings(), given, 'command', file.problems);
  for (const step of synchronousCount > 0 ? (['detach', 'follow', 'inspect', 'setStandbys'] as const) : []) {
    if (settings[step] === undefined) file.fail(`command.${step}`, 'is required if synchronousCount is above 0');
  }
  const commands = Object.fromEntries(STEPS.map((step) => [step, file.command(settings[step])]));
  return (context) => commandDriver({ ...commands, directory: file.directory } as CommandOptions, context);
};
