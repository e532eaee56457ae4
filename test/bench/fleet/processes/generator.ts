/** The program that runs one part of the fleet. A whole fleet has more sockets than one process may usually open. */
import type { GeneratorAnswer, GeneratorCommand, GeneratorSetup } from './generator-protocol.js';
import { ProcessFleet, type ProcessSystem } from './process-fleet.js';
import { SdkClients } from './sdk-clients.js';

const setup = JSON.parse(process.argv[2]!) as GeneratorSetup;
const sdk = setup.sdk && (await SdkClients.load(setup.urls, setup.sdk));
const clients = sdk ?? (await loadPeerClients());
const fleet = new ProcessFleet(clients, setup.processes, setup.team);

async function loadPeerClients(): Promise<ProcessSystem> {
  if (setup.peer === 'node') return new (await import('./bare-clients.js')).BareClients(setup.urls);
  return new (await import('./etcd3-clients.js')).Etcd3Clients(setup.urls, setup.times);
}

const COMMANDS: Readonly<Record<GeneratorCommand, () => Promise<number | void>>> = {
  build: async () => {
    await fleet.build();
    if (setup.sdk?.hasGrants === true) await fleet.built(sdk!.takeGrants(), () => 'an election has no leader');
  },
  recover: () => fleet.recover(),
  count: () => Promise.resolve(),
  subscribeAll: () => fleet.subscribeAll(),
  timeForcedReleases: () => fleet.timeReleases('forced'),
  timeValidatedReleases: () => fleet.timeReleases('validated'),
  timeReleaseAfterMove: () => fleet.timeReleaseAfterMove(),
};

// An outage makes thousands of errors a second, whose stacks would take the servers' CPU time.
Error.stackTraceLimit = 0;
// A command that fails ends the program, and the benchmark reports that.
process.on('message', (command: GeneratorCommand) => {
  void COMMANDS[command]().then((durationMs) => {
    const counts = { ...clients.network.counts, failedCalls: 0, lostLeaderships: 0, ...sdk?.counts };
    const allLedAtMs = performance.timeOrigin + (sdk?.allLedSinceMs ?? 0);
    process.send!({ allLedAtMs, counts, durationMs: durationMs ?? 0 } satisfies GeneratorAnswer);
  });
});
process.on('disconnect', () => process.exit(0));
