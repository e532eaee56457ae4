import type { RequestOutcome } from '@corral/live-config';
import { CLASS_COUNT, classOf, isCall, OTHER_CALLS, OTHER_REQUESTS, ROUTES_MAX } from '@corral/live-config/internal';
import type { CountedRequests } from './messages.js';

/** Collects the requests of an application until its supervisor asks. Those of one route and one class of duration share an entry. */
export class RequestBatch {
  readonly #routes = new Map<string, (CountedRequests | undefined)[]>();

  count(outcome: RequestOutcome, count: number, wanted: string, durationMs: number): void {
    const fits = this.#routes.size < (isCall(wanted) ? ROUTES_MAX / 2 : ROUTES_MAX) || this.#routes.has(wanted);
    const route = fits ? wanted : isCall(wanted) ? OTHER_CALLS : OTHER_REQUESTS;
    const entries = this.#routes.get(route) ?? this.#routes.set(route, Array.from({ length: CLASS_COUNT })).get(route)!;
    (entries[classOf(outcome, durationMs)] ??= [outcome, 0, route, durationMs])[1] += count;
  }

  /** An entry of `OTHER_REQUESTS` is sent even with a count of 0, which says that an idle application can count. */
  take(): CountedRequests[] {
    const entries = [...this.#routes.values()].flat().filter((each) => each !== undefined);
    const taken = entries.filter(([, count, route]) => count > 0 || route === OTHER_REQUESTS).map((each) => [...each]);
    for (const each of entries) each[1] = 0;
    return taken as CountedRequests[];
  }
}
