/** The shape that the suites of our own client programs share: one run per server, judged alone and then together. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { ServerKind } from '../../../../harness/index.js';
import { ClientTls } from './client-tls.js';
import { ControlledServer } from './controlled-server.js';
import { runScripted, type ProgramCommand, type ProgramRun } from './scripted-program.js';

/** What a suite says about its program. */
export interface ComparedProgram {
  /** Builds the program and says how to start it. */
  readonly prepare: (tls: ClientTls | undefined) => ProgramCommand;
  /** Further settings of both servers, by their names in `zoo.cfg`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Connections are by TLS: `itself` if the program speaks it, and `for-it` if the runner does so for the program. */
  readonly tls?: 'itself' | 'for-it';
  /** Takes out of a transcript what may differ between runs. */
  readonly mask?: (transcript: readonly string[]) => readonly string[];
}

const STOP_TIMEOUT_MS = 60_000;

/** The reference may fail once for reasons of its own, such as a session that it forgets over a restart; Corral may not. */
const ATTEMPTS: Readonly<Record<ServerKind, number>> = { apache: 2, corral: 1 };

/** Declares the tests: the program meets its own expectations on each server, and says the same on both. */
export function itBehavesTheSameOnBothServers(program: ComparedProgram): void {
  const servers: ControlledServer[] = [];
  const runs = new Map<ServerKind, ProgramRun>();

  const runOn = async (kind: ServerKind, command: ProgramCommand, tls: ClientTls | undefined): Promise<void> => {
    const settings = { ...program.settings, ...tls?.serverSettings };
    const tlsForIt = program.tls === 'for-it' ? tls?.options : undefined;
    for (let attempt = 1; attempt <= ATTEMPTS[kind]; attempt += 1) {
      const server = await ControlledServer.start(kind, settings, tlsForIt);
      servers.push(server);
      const run = await runScripted(command, server);
      runs.set(kind, run);
      if (run.code === 0) return;
    }
  };

  beforeAll(async () => {
    const tls = program.tls && new ClientTls();
    const command = program.prepare(tls);
    // Both runs share the machine, because the programs mostly wait.
    await Promise.all([runOn('apache', command, tls), runOn('corral', command, tls)]);
  }, 600_000);

  afterAll(async () => {
    await Promise.all(servers.map((server) => server.close()));
  }, STOP_TIMEOUT_MS);

  const transcriptOf = (kind: ServerKind): readonly string[] => {
    const transcript = runs.get(kind)?.transcript ?? [];
    return program.mask === undefined ? transcript : program.mask(transcript);
  };

  it.each<ServerKind>(['apache', 'corral'])('meets all its expectations on %s', (kind) => {
    const run = runs.get(kind);
    expect({
      code: run?.code,
      unmet: run?.transcript.filter(isUnmet),
      errors: run?.code === 0 ? '' : run?.errors,
    }).toEqual({
      code: 0,
      unmet: [],
      errors: '',
    });
  });

  it('says the same on both servers', () => {
    expect(transcriptOf('apache').length).toBeGreaterThan(10);
    expect(transcriptOf('corral')).toEqual(transcriptOf('apache'));
  });
}

/** Programs mark what they did not expect by words in capitals. */
function isUnmet(line: string): boolean {
  return /\b(WANTED|NOT MET|NO EVENT|NEVER)\b/.test(line);
}
