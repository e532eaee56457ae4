import { unpooled } from '@corral/client/internal';

/** A response. All callers of one query share its bytes. */
export interface Answer {
  readonly status: number;
  readonly type?: string;
  readonly body: Buffer;
}

export const DONE: Answer = { status: 200, body: Buffer.alloc(0) };
export const MISSING: Answer = { status: 404, body: Buffer.alloc(0) };

export const textAnswer = (text: string, status = 200, type = 'text/plain; charset=utf-8'): Answer => ({
  status,
  type,
  body: unpooled(Buffer.from(text)),
});

export const jsonAnswer = (value: unknown): Answer => textAnswer(JSON.stringify(value), 200, 'application/json');

/** A part of Consul's API that Corral does not serve. The message names the alternative. */
export class NotServedError extends Error {
  override readonly name = 'NotServedError';
}
