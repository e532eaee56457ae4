import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { DEFAULT_PORT_RANGE, returnPorts, takeFreePorts } from '../../../harness/index.js';
import { STEADY_SECONDS } from '../measure-fleet.js';
import type { Report } from '../measurement.js';
import { killAll, Server, startAll } from '../server.js';
import { usageOf } from '../usage.js';
import { HEAP_FLAGS } from './generators.js';
import { isListening } from './open-ports.js';

const SERVER_COUNT = 3;
/** By then, every client has connected, and the compiler has optimized both programs. */
const WARM_UP_MS = 20_000;

interface BareRun {
  readonly directory: string;
  readonly node: string;
  readonly nodeArguments: readonly string[];
  readonly processes: number;
  readonly report: Report;
}

/** Measures bare-link.ts at rest, with as many servers and generators as the row "processes" has platforms and generators. */
export async function measureBareLink({ directory, node, nodeArguments, processes, report }: BareRun): Promise<void> {
  const ports = await takeFreePorts(DEFAULT_PORT_RANGE, SERVER_COUNT);
  const file = fileURLToPath(new URL('bare-link.js', import.meta.url));
  const programsOf = (name: string, flags: readonly string[]): Server[] =>
    ports.map((port) => {
      const programArguments = [...flags, file, name, String(port), String(Math.round(processes / SERVER_COUNT))];
      const isReady = async (): Promise<boolean> => isListening('127.0.0.1', port);
      return new Server({ name, port, directory, program: node, programArguments, isReady });
    });
  const groups = { servers: programsOf('server', nodeArguments), clients: programsOf('clients', HEAP_FLAGS) };
  try {
    await startAll(groups.servers);
    await startAll(groups.clients);
    await delay(WARM_UP_MS);
    const [servers, clients] = await Promise.all(Object.values(groups).map((all) => usageOf(all, STEADY_SECONDS)));
    report({ title: 'bare node:http servers, CPU', value: servers!.cpuPercent, unit: '% of a core' });
    report({ title: 'bare node:http servers, memory', value: servers!.memoryMb, unit: 'MB' });
    report({ title: 'bare node:http clients, CPU', value: clients!.cpuPercent, unit: '% of a core' });
  } finally {
    await killAll(Object.values(groups).flat());
    returnPorts(ports);
  }
}
