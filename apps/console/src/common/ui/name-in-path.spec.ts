import { expect, it } from '@jest/globals';
import { nameInPath } from './name-in-path.js';

it.each(['mailer@consumers', '::1', 'a#$&+,/;=?b', '100% ü'])('the name %s survives the router', (name) => {
  expect(nameInPath(decodeURI(encodeURIComponent(name)))).toBe(name);
});
