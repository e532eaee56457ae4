import { expect, it } from '@jest/globals';
import { parseCredentials } from './credentials.js';

it.each(['digest:ada:secret\r\n', '# the operator\r\ndigest:ada:secret'])(
  'reads a file that a Windows editor has saved: %j',
  (text) => {
    expect(parseCredentials('file', text)).toEqual([{ scheme: 'digest', data: 'ada:secret' }]);
  },
);
