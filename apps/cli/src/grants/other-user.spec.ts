import { expect, it } from '@jest/globals';
import { whyUnstoppable } from './other-user.js';

it.each([
  ['/usr/bin/sudo import.sh', false, true],
  ['su app -c import.sh', false, true],
  ['su app -c import.sh', true, false],
  ['sudoku --solve sudo', false, false],
])('%s, with the right to signal others: %s, is refused: %s', (command, maySignalAll, isRefused) => {
  expect(whyUnstoppable(command.split(' '), () => maySignalAll) !== undefined).toBe(isRefused);
});
