/** Indexes mailboxes, with no more connections to the mail server than it can bear. `node indexer.js SERVERS MAIL_SERVER_URL MAILBOX...` */
import { Client } from '@corral/client';
import { Semaphore } from '@corral/recipes';

const [connect = '', mailServerUrl = '', ...mailboxes] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });

// An operator can change the number for all indexers while they run: connections.resize(4).
const connections = new Semaphore(client, '/mail-servers/1/connections', { permits: 2 });

for (const mailbox of mailboxes) {
  await connections.run(({ signal }) => fetch(`${mailServerUrl}/${mailbox}`, { signal }));
}
await client.close();
