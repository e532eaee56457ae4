import { describe, expect, it } from '@jest/globals';
import { parseContent, parseTexts } from './parse.js';

const valueOf = (source: string): unknown => (parseContent('yaml', `a: ${source}`, 'main') as { a: unknown }).a;
const textOf = (source: string): unknown => (parseTexts('yaml', `a: ${source}`, 'main') as { a: unknown }).a;

describe('a number', () => {
  it.each([
    ['9007199254740991', 9007199254740991],
    ['-9007199254740991', -9007199254740991],
    ['1.0', 1],
    ['1.10', 1.1],
    ['0.0', 0],
    ['0e5', 0],
    ['-0.00', -0],
    ['3.141592653589793', Math.PI],
    ['0.30000000000000004', 0.30000000000000004],
    ['1.50000000000000000000', 1.5],
    ['0.000000000000000000125', 1.25e-19],
    ['1e21', 1e21],
    ['2.5e-300', 2.5e-300],
    ['0x1F', 31],
    ['0o17', 15],
    ['+5', 5],
  ])('that a double holds is a number: %s', (source, value) => {
    expect(valueOf(source)).toBe(value);
  });

  it.each([
    '9007199254740993',
    '9007199254740992',
    '-221109232336896015',
    '0x20000000000001',
    '6E-578',
    '4.9e-324',
    '6e578',
    '3.14159265358979323846',
    '0.12345678901234567890123',
    '-12345678901234.56789',
    '1.23456789012345678e5',
    '.inf',
    '.nan',
    '0644',
    '007',
  ])('that a double does not hold is the text that was written: %s', (source) => {
    expect(valueOf(source)).toBe(source);
  });

  it('means the same in JSON', () => {
    const text = '{"a": [221109232336896015, 1.0, 1e400, 1e-400, -0, "1"]}';
    expect(parseContent('json', text, 'main')).toEqual({ a: ['221109232336896015', 1, '1e400', '1e-400', -0, '1'] });
    expect(parseTexts('json', text, 'main')).toEqual({
      a: ['221109232336896015', '1.0', '1e400', '1e-400', '-0', '1'],
    });
  });
});

describe('a value as text', () => {
  it.each([
    ['1.10', '1.10'],
    ['True', 'true'],
    ['yes', 'true'],
    ['Off', 'false'],
    ['"yes"', 'yes'],
    ['!!str no', 'no'],
    ['', ''],
    ['~', ''],
    ['"~"', '~'],
    ['2001-01-01', '2001-01-01'],
  ])('of %s is "%s"', (source, text) => {
    expect(textOf(source)).toBe(text);
  });
});
