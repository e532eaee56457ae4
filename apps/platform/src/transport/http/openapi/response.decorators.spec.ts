import type { NameList } from '@corral/api';
import { describe, expect, it } from '@jest/globals';
import '../../../response-types.js';
import { RespondsWith } from './response.decorators.js';

class Handlers {
  @RespondsWith(200, 'NameList', 'At once')
  now(): NameList {
    return { names: ['a'] };
  }

  @RespondsWith(200, 'NameList', 'Later')
  later(_input: string): Promise<NameList> {
    return Promise.resolve({ names: ['a'] });
  }

  // @ts-expect-error -- the document promises more than there is
  @RespondsWith(200, 'HoldersState', 'Too much')
  tooMuch(): Promise<NameList> {
    return this.later('');
  }

  // @ts-expect-error -- there is more than the document says
  @RespondsWith(200, 'NameList', 'Too little')
  tooLittle(): Promise<{ names: readonly string[]; count: number }> {
    return Promise.resolve({ names: ['a'], count: 1 });
  }
}

describe('what a handler answers', () => {
  // The build compiles this file: it fails where a line that must not compile does.
  it('is what its schema says, or it does not compile', async () => {
    expect(await new Handlers().later('')).toEqual(new Handlers().now());
  });
});
