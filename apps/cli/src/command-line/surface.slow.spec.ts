import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { commands } from '../commands.js';
import { load, programOf } from './program.js';

const line = { commands, run: async () => 0 };
const program = programOf(line);

beforeAll(async () => {
  for (const command of program.commands) await load(line, command);
}, 120_000);

const optionsOf = (command: CommandUnknownOpts, path: string): [string, Option][] => [
  ...command.options.map((option): [string, Option] => [`${path} ${option.flags}`, option]),
  ...command.commands.flatMap((child) => optionsOf(child, `${path} ${child.name()}`)),
];

function parsed(option: Option, text: string): unknown {
  try {
    if (!option.flags.endsWith('<name=duration>')) return option.parseArg?.(text, undefined);
    return option.parseArg?.<{ ttlMs: number }[]>(`queue=${text}`, [])[0]?.ttlMs;
  } catch {
    return 'rejected';
  }
}

describe('durations', () => {
  /** Every other number is a duration, so that a new flag has to choose. */
  const OTHER_NUMBER = /<(?:n|count|port|bytes|part|percent|zxid)>$/;
  /** This option takes a moment. */
  const DUE_TIME = '--at <time>';
  const TIME = /--[\w-]*(?:timeout|interval|wait|ttl|delay|period|expir|lifetime|-ms\b)\S* |[<[](?:ms|seconds|time)\b/;
  const durations = (): [string, Option][] =>
    optionsOf(program, 'corral').filter(
      ([, option]) =>
        /duration/.test(option.flags) ||
        (TIME.test(option.flags) && option.flags !== DUE_TIME) ||
        (typeof parsed(option, '1') === 'number' && !OTHER_NUMBER.test(option.flags)),
    );

  it('take a unit in every command', () => {
    expect(durations().length).toBeGreaterThan(40);
    for (const [name, option] of durations()) {
      expect(name).toMatch(/duration[>\]]$/);
      const values = ['500ms', '30s', '1.5s', '5m', '2h', '7d', '-1s', '5 s', '5w', '0.5ms', ''].map((text) =>
        parsed(option, text),
      );
      expect([name, ...values]).toEqual([
        name,
        500,
        30_000,
        1500,
        300_000,
        7_200_000,
        604_800_000,
        ...Array(5).fill('rejected'),
      ]);
    }
  });

  it('are milliseconds without a unit, except for the lifetimes of changes, tokens and backups', () => {
    const ofTokens = (group: string) =>
      ['issue --expires-in', 'rotate --grace', 'rotate --expires-in', 'create --expires-in'].map((flag) => [
        `corral ${group} ${flag} <duration>`,
        'rejected',
      ]);
    const others = durations().filter(([, option]) => parsed(option, '250') !== 250);
    expect(others.map(([name, option]) => [name, parsed(option, '250')])).toEqual([
      ...['config set', 'config unset', 'config publish', 'config revert', 'flag on', 'flag share', 'flag off'].map(
        (command) => [`corral ${command} --for <duration>`, 'rejected'],
      ),
      ...ofTokens('token'),
      ['corral backup --keep <duration>', 'rejected'],
      ['corral backup --every <duration>', 'rejected'],
    ]);
  });
});

it('the help leads with the everyday commands, and has znodes late', () => {
  const help = program.helpInformation();
  const names = Array.from(help.matchAll(/^ {2}(\S+) /gm), ([, name]) => name);
  expect(names.slice(0, 5)).toEqual(['config', 'flag', 'service', 'run', 'jobs']);
  expect(names.indexOf('ls')).toBeGreaterThan(names.indexOf('restore'));
});

it('the help of "corral run" has short groups of flags, and the connection last', () => {
  const help = program.commands.find((command) => command.name() === 'run')!.helpInformation();
  const groups = help.split('\n\n').filter((block) => /^ {2}-/m.test(block));
  expect(groups[0]).toMatch(/^Register the program:\n {2}--service/);
  expect(groups.at(-1)).toMatch(/^Connection:/);
  expect(groups.filter((group) => group.match(/^ {2}-/gm)!.length > 12)).toEqual([]);
});
