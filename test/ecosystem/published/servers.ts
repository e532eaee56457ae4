/**
 * Runs Corral servers for the Java tests, several in one process, without NestJS and its admin pages: a server starts in a tenth of a second.
 * Reads `start FILE` and `stop FILE` from standard input, where FILE is a zoo.cfg, and answers `started FILE PORT`, `stopped FILE` or `failed FILE`.
 * Ends with its input.
 */
import { createInterface } from 'node:readline';
import { CoordinatorServer, loadConfiguration, stdoutLineLogger } from '@corral/coordinator';

const servers = new Map<string, CoordinatorServer>();

async function start(file: string): Promise<string> {
  const { config } = await loadConfiguration(file);
  const server = new CoordinatorServer(config, stdoutLineLogger(config.logLevel));
  servers.set(file, server);
  await server.start();
  return `started ${file} ${server.facts.configuration.clientPort}`;
}

async function stop(file: string): Promise<string> {
  await servers.get(file)?.stop();
  servers.delete(file);
  return `stopped ${file}`;
}

async function obey(line: string): Promise<void> {
  const [verb, file = ''] = line.split(' ');
  try {
    console.log(await (verb === 'start' ? start(file) : stop(file)));
  } catch (error) {
    console.log(error);
    console.log(`failed ${file}`);
  }
}

for await (const line of createInterface({ input: process.stdin })) void obey(line);
process.exit(0);
