import { expect, it } from '@jest/globals';
import { programOf } from './program.js';

it.each([
  [['serve'], 'platform'],
  [['serve', 'corral.yaml'], 'platform'],
  [['serve', '/etc/zookeeper/zoo.cfg'], 'member'],
  [['platform', '--server', 'zk1:2181'], 'platform'],
  [['run', '--', 'serve'], 'supervisor'],
  [['get', 'serve'], 'command'],
  [[], 'command'],
])('loads the code of a platform only for a server that may have one: %j', (args, program) => {
  expect(programOf(args)).toBe(program);
});
