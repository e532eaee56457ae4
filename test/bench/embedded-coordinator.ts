/** A coordinator inside the process that measures, as it runs embedded: it syncs every write. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serve } from '@corral/coordinator';
import { takeFreePorts } from '../harness/free-ports.js';
import { DEFAULT_PORT_RANGE } from '../harness/server-options.js';

/** Starts a coordinator in this process, with its data in the directory; returns its address. It ends with the process. */
export async function startCoordinator(directory: string): Promise<string> {
  const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
  const file = join(directory, 'zoo.cfg');
  const lines = [
    `dataDir=${join(directory, 'data')}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    'admin.enableServer=false',
    'maxClientCnxns=0',
    // With the default of 3 s, a client that asks for a session of 4 s would get 6 s.
    'tickTime=2000',
  ];
  writeFileSync(file, `${lines.join('\n')}\n`);
  // Its log would stand between the lines that the caller reads.
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = () => true;
  await serve(file);
  process.stdout.write = write;
  return `127.0.0.1:${port}`;
}
