import { refuseDataOfOtherUser } from '@corral/coordinator';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';

const needsRoot = (): string | undefined => (process.getuid?.() === 0 ? undefined : 'it requires root');

let data: string;
beforeEach(() => void (data = mkdtempSync(join(tmpdir(), 'corral-owner-'))));
afterEach(() => rmSync(data, { recursive: true }));

describeWith('a server that root starts', [needsRoot], () => {
  it('runs on a volume of another user, unless that user has run a server there', () => {
    const file = join(data, 'corral', 'next-session-id');
    mkdirSync(join(data, 'corral'));
    for (const directory of [data, join(data, 'corral')]) chownSync(directory, 1000, 1000);
    refuseDataOfOtherUser(data);
    writeFileSync(file, '1');
    refuseDataOfOtherUser(data);

    chownSync(file, 1000, 1000);
    expect(() => refuseDataOfOtherUser(data)).toThrow('is the data of the user with id 1000');
    expect(readdirSync(join(data, 'corral'))).toEqual(['next-session-id']);
  });
});
