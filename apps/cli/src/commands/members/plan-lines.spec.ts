import { parseEnsemble } from '@corral/model';
import { expect, it } from '@jest/globals';
import { CHANGES } from './member-change.js';
import { planLines } from './members.js';

const ensemble = parseEnsemble(
  [1, 2, 3].map((id) => `server.${id}=h${id}:1:2;3`).join('\n') + '\nserver.4=h4:1:2:observer;3\nversion=5',
)!;
const planOf = (action: keyof typeof CHANGES, ...args: string[]): string =>
  planLines(ensemble, CHANGES[action](ensemble, args).after).join('\n');

it('shows what a change does to the quorum', () => {
  expect(planOf('add', '5=h5:1:2;3', '6=h6:1:2;3')).toMatch(
    /quorum +2 of 3 +3 of 5\nmay fail +1 +2\nnote: start 5, 6 first/,
  );
  expect(planOf('promote', '4')).toContain('4 voting members survive no more failures than 3');
  expect(planOf('delete', '1', '2', '4')).toContain('the loss of any voting member stops all writes');
});

it('names members that do not fit', () => {
  expect(() => planOf('delete', '9')).toThrow('there is no member 9; there are 1, 2, 3, 4');
  expect(() => planOf('promote', '1')).toThrow('member 1 votes already');
  expect(() => planOf('add', '5=h5:1:2')).toThrow('with a client port');
});

it('takes members without a client port where all clients connect by TLS', () => {
  const tlsOnly = parseEnsemble('server.1=h1:1:2\nserver.2=h2:1:2\nserver.3=h3:1:2\nversion=5')!;
  expect(CHANGES.add(tlsOnly, ['4=h4:1:2']).joining).toEqual(['server.4=h4:1:2:participant']);
});

it('drops the client ports of all members at once, but not of some', () => {
  const lines = ['1=h1:1:2', '2=h2:1:2', '3=h3:1:2', '4=h4:1:2:observer'];
  expect(CHANGES.add(ensemble, lines).after.filter(({ client }) => client === undefined)).toHaveLength(4);
  expect(planOf('add', ...lines)).toContain('stay open until');
  expect(planOf('promote', '4')).not.toContain('stay open until');
  expect(() => planOf('add', ...lines.slice(1))).toThrow('list exactly the members 1, 2, 3, 4');
  expect(() => planOf('add', ...lines, '5=h5:1:2')).toThrow('list exactly the members 1, 2, 3, 4');
});
