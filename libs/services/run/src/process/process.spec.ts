import { describe, expect, it } from '@jest/globals';
import { excerptOf, OutputTail } from './output-tail.js';
import { parseStat } from './process-table.js';
import { withDescendants } from './process-tree.js';

describe('the process table', () => {
  it('reads a process whose name looks like other fields', () => {
    const entry = parseStat('42 (a) Z 1 (b) S 7 40 40 34816 41 4194304');
    expect(entry).toEqual({
      pid: 42,
      name: 'a) Z 1 (b',
      parent: 7,
      group: 40,
      session: 40,
      foreground: 41,
      isZombie: false,
    });
  });

  it('finds descendants, also of a process whose parent has exited', () => {
    const parents = { 13: 12, 12: 11, 11: 1, 20: 1, 21: 10 };
    const table = Object.entries(parents).map(([pid, parent]) => parseStat(`${pid} (x) S ${parent} 1 1 0 -1`));
    expect(withDescendants([10, 11], table)).toEqual([11, 12, 13]);
  });
});

describe('the excerpt of an output', () => {
  it('keeps the message of an exception with a long stack', () => {
    const stack = '\tat org.example.Pool.open(Pool.java:1)\n'.repeat(200);
    const output = `\x1b[31mIllegalStateException\x1b[0m: bad\x07size\n${stack}\t... 9 more\n*****\nstopped\n`;
    expect(excerptOf(output)).toBe('IllegalStateException: bad size | stopped');
  });

  it('is bounded, and ends with the last line', () => {
    const tail = new OutputTail();
    for (let i = 0; i < 100_000; i += 1) tail.add(`line ${i}\n`);
    expect(tail.text.length).toBeLessThan(70_000);
    expect(excerptOf(tail.text)).toMatch(/^line \d+ \| .{600,700} \| line 99999$/);
  });
});
