/** Counts two kinds of answer that a client takes for an error although their status is 200. Other requests pay only for the test. */
import type { ServerResponse } from 'node:http';
import type { ConfigSubscription } from '@corral/live-config';
import { CROSS_ORIGIN_ANSWERS, GRAPHQL_ANSWERS, outcomeOfStatus, statusOfError } from '@corral/live-config/internal';
import { headerOf } from '../lifecycle/open-requests.js';

type Counter = Pick<ConfigSubscription, 'countRequest'>;

const GRAPHQL_PATH = /^[^?]*\/graphql\/?(?:$|\?)/u;
/** Servers put the errors before the data or after them, so only this much of both ends of an answer is searched. */
const END_LENGTH = 4096;
const ERRORS = /^\{"errors":\[\{|[}l],"errors":\[\{"message".*\]\s*(?:,"extensions":.*)?\}\s*$/su;

/** Counts the answer by whether it has `errors`, if the request is one for GraphQL. */
export function countGraphqlAnswer(response: ServerResponse, counter: Counter): void {
  if (!GRAPHQL_PATH.test(response.req.url ?? '')) return;
  let isCounted = false;
  for (const method of ['write', 'end'] as const) {
    const send = Reflect.get(response, method) as (...args: unknown[]) => never;
    response[method] = function (this: ServerResponse, ...args: unknown[]): never {
      const text = isCounted ? '' : endsOf(args[0]);
      if (text.startsWith('{')) {
        isCounted = true;
        const code = ERRORS.test(text) ? (/"code":"(\w+)"/u.exec(text)?.[1] ?? '') : undefined;
        const status = code === undefined ? 200 : statusOfError({ extensions: { code } });
        counter.countRequest(outcomeOfStatus(status), 1, GRAPHQL_ANSWERS);
      }
      return send.apply(this, args);
    };
  }
}

function endsOf(chunk: unknown): string {
  const body = chunk instanceof Uint8Array ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length) : chunk;
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) return '';
  const part = (from: number, to?: number): string =>
    typeof body === 'string' ? body.slice(from, to) : body.toString('utf8', from, to);
  return part(0, END_LENGTH) + part(Math.max(END_LENGTH, body.length - END_LENGTH));
}

/** Counts the answer by whether a browser would show it to the page, if that is of another origin. */
export function countCrossOriginAnswer(response: ServerResponse, counter: Counter): void {
  const { host, origin, 'sec-fetch-mode': mode = 'cors', 'sec-fetch-site': site } = response.req.headers;
  if (origin === undefined || mode !== 'cors' || site === 'same-origin' || origin.endsWith(`//${host}`)) return;
  const allowed = headerOf(response, 'access-control-allow-origin');
  counter.countRequest(allowed === origin || allowed === '*' ? 'served' : 'refused', 1, CROSS_ORIGIN_ANSWERS);
}
