/** A member that lost its disk has forgotten what it acknowledged. See "Replace a member's disk" in docs/reference/ensembles.md. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, expect, it } from '@jest/globals';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { RawClient } from '../client/raw-client.js';
import { create, getData, readData, sync } from '../client/requests.js';
import { eventually } from '../support/eventually.js';
import { outputUntil, spawnServer } from '../support/servers.js';

const PORTS = { first: 21_450, last: 21_479 };
/** With this tick `initLimit` is two seconds. `syncLimit` outlasts a stall. */
const LINES = ['tickTime=200', 'syncLimit=100'];
const INIT_LIMIT_MS = 2_000;
const KEEP_IT = /Keep its data directory: it may be the only copy/;
const WRITTEN = 'by the leader and the other member';

describeWith('an ensemble with a member that lost its disk', [needsCorral], () => {
  let ensemble: ProcessEnsemble | undefined;

  afterEach(async () => {
    await ensemble?.stop();
    ensemble = undefined;
  });

  /** One member is behind; the other two have acknowledged a write. All are down, and one of the two loses its disk. */
  async function loseDisk(): Promise<{ members: ProcessEnsemble; holder: number; behind: number; wiped: number }> {
    const members = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'], ports: PORTS });
    ensemble = members;
    const holder = await members.leader();
    const [behind = 0, wiped = 0] = members.ids.filter((id) => id !== holder);
    await members.stopMember(behind, 'SIGKILL');
    const client = await RawClient.connect({ port: members.clientPort(holder) });
    await client.request(create('/acknowledged', Buffer.from(WRITTEN)));
    client.destroy();
    await members.stopMember(holder);
    await members.stopMember(wiped, 'SIGKILL');
    const directory = members.dataDirectory(wiped);
    rmSync(directory, { recursive: true });
    mkdirSync(directory);
    writeFileSync(join(directory, 'myid'), `${wiped}\n`);
    members.configLines = LINES;
    return { members, holder, behind, wiped };
  }

  const logOf = (members: ProcessEnsemble, id: number): string =>
    readFileSync(join(members.dataDirectory(id), '..', 'server.log'), 'utf8');

  it('elects no leader without the writes that this member had acknowledged, also after initLimit', async () => {
    const { behind, holder, members, wiped } = await loseDisk();
    const returnHolder = async (): Promise<void> => {
      await eventually('the member abstains', () => logOf(members, wiped).includes('this member has no data'));
      await delay(2 * INIT_LIMIT_MS);
      expect([await members.mode(behind), await members.mode(wiped)]).toEqual([undefined, undefined]);
      await members.startMember(holder);
    };
    await Promise.all([members.startMember(behind), members.startMember(wiped), returnHolder()]);
    const client = await RawClient.connect({ port: members.clientPort(wiped) });
    await client.request(sync('/'));
    const { data } = readData((await client.request(getData('/acknowledged'))).body);
    expect(data.toString()).toBe(WRITTEN);
    client.destroy();
  });

  it("serves without them at the operator's request, and tells the member with the only copy to keep it", async () => {
    const { behind, holder, members, wiped } = await loseDisk();
    members.configLines = [...LINES, 'db.autocreate=true'];
    await Promise.all([members.startMember(behind), members.startMember(wiped)]);
    expect(members.log(wiped)).toContain('acknowledged writes may be lost');
    const returned = spawnServer(join(members.dataDirectory(holder), '..'));
    try {
      expect(await outputUntil(returned, KEEP_IT, 30_000)).toMatch(KEEP_IT);
    } finally {
      returned.kill('SIGKILL');
    }
  });
});
