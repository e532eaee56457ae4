/** The program that runs one part of the fleet. A whole fleet has more sockets than one process may usually open. */
import { CorralClients } from '../corral/clients.js';
import { EtcdClients } from '../etcd/clients.js';
import { recover } from '../storms.js';
import type { GeneratorAnswer, GeneratorCommand, GeneratorSetup } from './generator-protocol.js';
import { ProcessFleet } from './process-fleet.js';

const { ports, processes, rules, team, times } = JSON.parse(process.argv[2]!) as GeneratorSetup;
const servers = ports.map((port) => ({ port }));
const clients =
  rules === undefined
    ? new EtcdClients({ members: servers }, times, 'instance')
    : new CorralClients(
        { platforms: servers, connect: '' },
        { heartbeats: 'single', instances: processes, rules, times },
      );
const fleet = new ProcessFleet(clients, processes, team);

async function run(command: GeneratorCommand): Promise<number> {
  if (command === 'build') await fleet.build();
  if (command === 'settle') clients.settle();
  if (command === 'recoverFromRestart') clients.network.resetRoutes();
  else if (command !== 'recover') return 0;
  const startMs = performance.now();
  return (await recover(fleet, { startMs, sinceMs: startMs, down: [] })).consumersMs;
}

// A command that fails ends the program, and the benchmark reports that.
process.on('message', (command: GeneratorCommand) => {
  void run(command).then((consumersMs) =>
    process.send!({ counts: clients.network.counts, consumersMs } satisfies GeneratorAnswer),
  );
});
process.on('disconnect', () => process.exit(0));
