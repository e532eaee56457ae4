/** The real command line of Corral, on simulated hosts. */
import type { TestHost } from '@corral/client/testing';
import type { FakeProcess } from '../../contract/cli/fake-process.js';
import { TestCommand } from '../../contract/cli/test-command.js';
import type { Dice } from '../world/dice.js';
import { TEAM } from '../world/plan.js';
import type { Servers } from './servers.js';

export interface CommandLine {
  readonly words: readonly string[];
  /** Whether the command connects to the members instead of the platforms. */
  readonly isDirect: boolean;
  readonly token?: string;
  /** The program that `corral run` supervises. */
  readonly program?: {
    readonly name: string;
    readonly start: (command: readonly string[], env: NodeJS.ProcessEnv) => FakeProcess;
    /** Rejects if the program's health check fails now. */
    readonly check: () => Promise<void>;
  };
}

export interface CommandOutcome {
  readonly code: number;
  readonly complaint: string | undefined;
}

export function startCommand(servers: Servers, host: TestHost, dice: Dice, line: CommandLine): TestCommand {
  const { isDirect, program, token = TEAM, words } = line;
  const { world } = servers;
  const connection = isDirect
    ? ['--server', 'test-ensemble:2181']
    : ['--url', servers.drawUrls(dice).join(), '--token-file', servers.file(token)];
  const noProgram = (): never => {
    throw new Error(`corral ${words.join(' ')} has no program`);
  };
  const check = program?.check ?? noProgram;
  const probe = (): typeof check => check;
  const command = new TestCommand([...words, ...connection, ...(program ? ['--', program.name] : [])], {
    host,
    guardHost: host,
    httpPost: check,
    startProcess: program?.start ?? noProgram,
    probes: { commandProbe: probe, grpcProbe: probe, httpProbe: probe, tcpProbe: probe },
    createConnection: servers.connectionsFrom(host),
  });
  servers.logs.push(() => `== corral ${words.join(' ')}\n${command.stderr}`);
  void command.exited.then((code) => {
    // An escaped error or a usage error is a bug of the product or of the simulation, whatever the faults are.
    if (!host.hasCrashed && (code === -1 || code === 2)) world.fail(new Error(`corral ${words[0]}: ${command.stderr}`));
  });
  return command;
}

/** Runs an operator's command to its end, and resolves with its exit code. */
export async function runCommand(servers: Servers, dice: Dice, line: CommandLine): Promise<number> {
  return (await runCommandForOutcome(servers, dice, line)).code;
}

/** Works like `runCommand`, and also gives the command's error message. */
export async function runCommandForOutcome(servers: Servers, dice: Dice, line: CommandLine): Promise<CommandOutcome> {
  const { world } = servers;
  const host = world.newHost(dice);
  const text = `corral ${line.words.join(' ')}`;
  world.log(`operator: ${text}${line.isDirect ? ', on the ensemble' : ''}`);
  const command = startCommand(servers, host, dice, line);
  const code = await command.exited;
  const complaint = command.stderr.split('corral: ')[1]?.trim().replaceAll(/\s+/g, ' ');
  world.log(`operator: ${text} exits with ${code}${complaint === undefined ? '' : `: ${complaint}`}`);
  world.cluster.crash(host);
  return { code, complaint };
}
