import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { context, type Span, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { isTracingSuppressed } from '@opentelemetry/core';
import { openOutsideTraces } from './transport.js';

beforeAll(() => void context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable()));
afterAll(() => context.disable());

const isTraced = (target: string) => openOutsideTraces(target, () => !isTracingSuppressed(context.active()));

it('begins no trace', () => {
  expect(['/v1/link', '/v1/jobs/report/runs'].map(isTraced)).toEqual([false, false]);
});

it("adds a request to the program's open span, unless it serves the link, a role or a job", () => {
  const within = (isOpen: boolean, targets: string[]) =>
    context.with(trace.setSpan(context.active(), { isRecording: () => isOpen } as Span), () => targets.map(isTraced));
  const background = ['/v1/link', '/v1/jobs/report/leases', '/v1/elections/a/leases', '/v1/locks/a/leases/1/heartbeat'];
  expect(within(true, background)).toEqual([false, false, false, false]);
  expect([true, false].flatMap((isOpen) => within(isOpen, ['/v1/locks/a/leases']))).toEqual([true, false]);
});
