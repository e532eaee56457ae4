import { sessionIdOf } from '@corral/primitives';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SessionIdFile } from './session-passwords.js';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-session-ids-'));
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

describe('the file of the next session id', () => {
  it('keeps the id over a restart, also that of a member above 127', () => {
    expect(new SessionIdFile(directory).read()).toBeUndefined();
    for (const id of [sessionIdOf(0x1000_0abc_d000_0n), sessionIdOf(-5n)]) {
      new SessionIdFile(directory).write(id);
      expect(new SessionIdFile(directory).read()).toBe(id);
    }
  });

  it('stops the start if it is invalid, and says what to do', () => {
    writeFileSync(join(directory, 'next-session-id'), 'garbage');
    expect(() => new SessionIdFile(directory).read()).toThrow(
      /holds "garbage"; allowed: .* Delete the file if the clock/,
    );
  });
});
