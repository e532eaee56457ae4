/** Clerks on several machines work on the same orders. What one has done, no other does again. `node clerk.js SERVERS ORDER...` */
import { Client } from '@corral/client';
import { InvalidEventError, StateMachine } from '@corral/recipes';

type State = 'new' | 'packed' | 'shipped';
type Event = 'pack' | 'ship';

const [connect = '', ...orders] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

function transition(state: State, event: Event): State | undefined {
  if (event === 'pack' && state === 'new') return 'packed';
  return event === 'ship' && state === 'packed' ? 'shipped' : undefined;
}

for (const order of orders) {
  const machine = new StateMachine<State, Event>(client, `/orders/${order}`, { initial: 'new', transition });
  for (const event of ['pack', 'ship'] as const) {
    try {
      await machine.send(event);
      console.log(`${event} ${order}`);
    } catch (error) {
      // Another clerk was faster.
      if (!(error instanceof InvalidEventError)) throw error;
    }
  }
}
await client.close();
