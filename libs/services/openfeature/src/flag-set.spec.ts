import { describe, expect, it } from '@jest/globals';
import { SILENT } from './check-definition.js';
import { FlagSet } from './flag-set.js';

const flag = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
const share = (percent: number) => ({
  fractional: [
    ['on', percent],
    ['off', 100 - percent],
  ],
});
const isAcme = { '==': [{ var: 'tenant' }, 'acme'] };
const ask = (section: object, context = {}) => new FlagSet(section).resolve('boolean', 'f', false, context, SILENT);

describe('a definition', () => {
  it.each([
    [{ enabled: true }, "flagd's format"],
    [{ ...flag, state: 'enabled' }, 'ENABLED or DISABLED'],
    [{ ...flag, defaultVariant: 'of' }, 'on, off'],
    [{ ...flag, variants: { true: true, false: false }, defaultVariant: false }, 'as a string'],
    [{ ...flag, targetting: share(10) }, 'write targeting'],
    [{ ...flag, targeting: 'on' }, 'must be a rule'],
    [{ ...flag, targeting: { if: [isAcme, 'on', { if: [{ equals: [1, 1] }, 'on'] }] } }, 'unknown operator "equals"'],
    [{ ...flag, targeting: { if: [isAcme, 'on'], ...share(10) } }, 'if and fractional'],
    [{ ...flag, targeting: { if: [isAcme, 'yes'] } }, 'variant "yes"'],
    [{ ...flag, targeting: { if: [isAcme, 'on', { fractional: [['new', 1]] }] } }, 'variant "new"'],
    [{ ...flag, targeting: isAcme }, 'variant "true"'],
    [{ ...flag, targeting: { and: [isAcme, isAcme] } }, 'variant "true"'],
    [{ ...flag, targeting: { if: [{ sem_ver: [{ var: 'v' }, '=>', '1.0.0'] }, 'on'] } }, 'sem_ver needs'],
    [{ ...flag, targeting: { if: [{ starts_with: [{ var: 'v' }] }, 'on'] } }, 'two operands'],
    [{ ...flag, variants: { on: true, off: 'no' } }, 'one type'],
    [{ ...flag, targeting: share(-1) }, 'whole numbers'],
    [{ ...flag, targeting: share(0.5) }, 'whole numbers'],
    [{ ...flag, targeting: { fractional: ['on', 10] } }, 'whole numbers'],
    [{ ...flag, targeting: { fractional: 50 } }, 'must list variants'],
    [{ ...flag, targeting: { fractional: '[[on, 50], [off, 50]]' } }, 'must list variants'],
    [{ ...flag, targeting: { fractional: [] } }, 'must list variants'],
    [{ ...flag, targeting: { fractional: [{ var: 'tenant' }] } }, 'must list variants'],
    [{ ...flag, targeting: { fractional: [{ var: 'tenant' }, ['on', 0], ['off', 0]] } }, 'above 0'],
    [{ ...flag, targeting: { if: [{ $ref: 'staff' }, 'on'] } }, 'staff is not among'],
  ])('is faulty as %j', (definition, fault) => {
    const flags = new FlagSet({ f: definition, other: { ...flag, defaultVariant: 'on' } });
    expect([...flags.faults]).toEqual([['f', expect.stringContaining(fault)]]);
    expect(() => flags.resolve('boolean', 'f', false, {}, SILENT)).not.toThrow();
    expect(flags.resolve('boolean', 'other', false, {}, SILENT).value).toBe(true);
  });

  it.each([
    { if: [{ $ref: 'acme' }, 'on', null] },
    { if: [{ and: [{ ends_with: [{ var: 'tenant' }, 'me'] }, { sem_ver: ['1.2.0', '>=', '1.0.0'] }] }, 'on'] },
    { fractional: [{ var: 'tenant' }, ['on', { '+': [1, 1] }], ['off', 0]] },
    { if: [{ in: [{ var: 'tenant' }, ['acme', 'other']] }, { cat: ['o', 'n'] }] },
  ])('may have the rule %j', (targeting) => {
    const section = { $evaluators: { acme: isAcme }, f: { ...flag, description: 'The new checkout', targeting } };
    expect(ask(section, { tenant: 'acme' })).toMatchObject({ value: true, reason: 'TARGETING_MATCH' });
  });

  it('is evaluated as in flagd if only its rule is faulty, and otherwise gives an error', () => {
    const targeting = { if: [{ starts_with: ['a'] }, 'off'] };
    expect(ask({ f: { ...flag, defaultVariant: 'on', targeting } }).value).toBe(true);
    expect(ask({ f: { ...flag, state: 'on' } }).errorCode).toBe('PARSE_ERROR');
  });

  it('may be a comparison if its variants are true and false', () => {
    const f = { state: 'ENABLED', variants: { true: true, false: false }, defaultVariant: 'false', targeting: isAcme };
    expect(ask({ f }, { tenant: 'acme' }).value).toBe(true);
  });

  it('keeps its users when its share rises', () => {
    const usersAt = (percent: number): string[] => {
      const flags = new FlagSet({ f: { ...flag, targeting: share(percent) } });
      const users = Array.from({ length: 2000 }, (_, i) => `user-${i}`);
      return users.filter((targetingKey) => flags.resolve('boolean', 'f', false, { targetingKey }, SILENT).value);
    };
    const [few, half] = [usersAt(10), usersAt(50)];
    expect([Math.round(few.length / 100), Math.round(half.length / 100)]).toEqual([2, 10]);
    expect(half).toEqual(expect.arrayContaining(few));
  });
});

describe('a plain value', () => {
  it('is converted from the text of a properties file, but from nothing else', () => {
    expect([true, 'true', 'FALSE', 'on', 'Yes'].map((f) => ask({ f }).value)).toEqual([true, true, false, true, true]);
    expect(new FlagSet({ f: 'off' }).resolve('boolean', 'f', true, {}, SILENT).value).toBe(false);
    expect(['maybe', 1, ''].map((f) => ask({ f }).errorCode)).toEqual(Array(3).fill('TYPE_MISMATCH'));
    expect(new FlagSet({ f: '2.5' }).resolve('number', 'f', 0, {}, SILENT).value).toBe(2.5);
    expect(new FlagSet({ f: '2.50' }).resolve('string', 'f', '', {}, SILENT).value).toBe('2.50');
  });

  it('stays a switch until it is removed', () => {
    const faultOf = (before: unknown, f: unknown) => new FlagSet({ f }).faultSince(new FlagSet({ f: before }), 'f');
    expect([1, 'flase'].map((f) => faultOf(true, f))).toEqual(Array(2).fill(expect.stringContaining('true or false')));
    expect([
      faultOf(true, 'off'),
      faultOf(true, flag),
      faultOf(true, null),
      faultOf(null, 1),
      faultOf('a', 1),
      faultOf('on', 'auto'),
    ]).toEqual(Array(6).fill(undefined));
  });

  it('is missing if it is null, or if there are no flags', () => {
    expect([ask({ f: null }).errorCode, ask([]).errorCode]).toEqual(['FLAG_NOT_FOUND', 'FLAG_NOT_FOUND']);
  });
});

it("finds flagd's shared rules beside the flags", () => {
  const flags = new FlagSet({ f: { ...flag, targeting: { if: [{ $ref: 'isAcme' }, 'on'] } } }, { isAcme });
  expect(flags.resolve('boolean', 'f', false, { tenant: 'acme' }, SILENT).value).toBe(true);
});

it('gives a numeric id the same share as its text, and none to a missing id', () => {
  const section = { f: { ...flag, targeting: { fractional: [{ var: 'id' }, ...share(50).fractional] } } };
  const ids = Array.from({ length: 20 }, (_, id) => id);
  const answers = ids.map((id) => ask(section, { id }).value);
  expect([answers, new Set(answers).size]).toEqual([ids.map((id) => ask(section, { id: String(id) }).value), 2]);
  expect(ask(section, {}).reason).toBe('DEFAULT');
});
