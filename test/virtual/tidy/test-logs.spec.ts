import { createRequire } from 'node:module';
import { expect, it } from '@jest/globals';

interface SpecGlobal {
  readonly process: Pick<NodeJS.Process, 'stdout' | 'stderr'>;
  readonly console: Pick<Console, 'error'>;
}

interface ProcessLogs {
  capture(specGlobal: SpecGlobal): void;
  report(): string;
  forgetEnded(): void;
  keepAsSetup(): void;
}

const Logs = createRequire(import.meta.url)('../../../config/tooling/process-logs.cjs') as new () => ProcessLogs;

it('the report of a failed test has what that test logged, and nothing of the test before', () => {
  const spec = { process: {}, console: {} } as SpecGlobal;
  const logs = new Logs();
  logs.capture(spec);
  spec.process.stderr.write('of a test that passed\n');
  logs.forgetEnded();
  expect(logs.report()).toBe('');

  spec.process.stdout.write('first\n');
  spec.process.stderr.write(Buffer.from('second\n'));
  spec.console.error('third of %d', 3);
  expect(logs.report().split('\n').slice(1)).toEqual(['| first', '| second', '| third of 3']);
});

it('the first failure also has what the setup logged, although tests have passed since', () => {
  const spec = { process: {}, console: {} } as SpecGlobal;
  const logs = new Logs();
  logs.capture(spec);
  spec.process.stderr.write('cluster started\n');
  logs.keepAsSetup();
  logs.forgetEnded();
  expect([logs.report(), logs.report()]).toEqual([expect.stringContaining('| cluster started'), '']);
});
