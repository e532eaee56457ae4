import { afterEach, expect, it } from '@jest/globals';
import { variablesOf } from './variables.js';

afterEach(() => void delete process.env['CORRAL_LOCAL']);

it.each(['LD_SDK_KEY', 'LD_CLIENT_SIDE_ID', 'PYTHON_SERVICE_URL', 'PYTHON_API_TOKEN', 'RUBY_API_HOST'])(
  "a release may set %s, which only begins like a runtime's variable",
  (name) => expect(variablesOf({ [name]: 'x' })).toEqual({ [name]: 'x' }),
);

it.each([
  'LD_PRELOAD',
  'LD_AUDIT',
  'PYTHONPATH',
  'PYTHON_PRESITE',
  'PERL5OPT',
  'PERLLIB',
  'PERL_UNICODE',
  'RUBYOPT',
  'RUBY_DEBUG_PORT',
  'CORRAL_URL',
])('a release may not set %s', (name) => expect(() => variablesOf({ [name]: 'x' })).toThrow('protected variable'));

it('the file of the local mode may set any variable, as with dotenv', () => {
  process.env['CORRAL_LOCAL'] = '.env.example';
  const values = { CORRAL_CONFIG: 'shop/api', NODE_TLS_REJECT_UNAUTHORIZED: '0' };
  expect(variablesOf(values)).toEqual(values);
});
