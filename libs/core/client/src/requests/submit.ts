import { abortReason } from '@corral/timing';
import type { SessionDriver } from '../session/session-driver.js';
import { RequestTrace } from '../tracing/request-trace.js';
import { Request, type RequestParts } from './request.js';

/** Queues a request and resolves with its result, possibly after a reconnect. */
export function submit<Result>(driver: SessionDriver, parts: RequestParts, signal?: AbortSignal): Promise<Result> {
  return new Promise<Result>((resolve, reject) => {
    const { registration, operation } = parts;
    const refusal =
      driver.refusal(operation.name) ?? (registration && driver.watches.refusal(parts.path ?? registration.path));
    if (refusal !== undefined) {
      reject(refusal);
    } else if (signal?.aborted === true) {
      reject(abortReason(signal));
    } else {
      const request = new Request(parts, resolve, reject);
      const { session, settings } = driver;
      if (settings.tracer !== undefined) request.trace = RequestTrace.start(settings.tracer, parts, session);
      if (signal !== undefined) request.abandonOn(signal);
      registration?.onEntered?.(request);
      driver.enter(request);
    }
  });
}
