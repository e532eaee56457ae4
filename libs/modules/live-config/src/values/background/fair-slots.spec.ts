import { expect, it } from '@jest/globals';
import { FairSlots } from './run-in-background.js';

it('runs a bounded number of tasks at the same time, and all of them in the end', async () => {
  const slots = new FairSlots(2);
  let activeCount = 0;
  const activeCounts: number[] = [];
  const run = async (task: number): Promise<number> => {
    activeCounts.push((activeCount += 1));
    await Promise.resolve();
    activeCount -= 1;
    if (task === 1) throw new Error('a task that fails gives its slot back');
    return task;
  };
  const results = await Promise.allSettled([0, 1, 2, 3, 4].map((task) => slots.run(() => run(task))));
  expect(results.map(({ status }) => status === 'fulfilled')).toEqual([true, false, true, true, true]);
  expect([activeCounts.length, Math.max(...activeCounts)]).toEqual([5, 2]);
});

it('lets a tenant pass the backlog of another', async () => {
  const slots = new FairSlots(1);
  const order: string[] = [];
  await Promise.all(['a1', 'a2', 'a3', 'b1', 'b2'].map((task) => slots.run(async () => order.push(task), task[0])));
  expect(order).toEqual(['a1', 'b1', 'a2', 'b2', 'a3']);
});

it('keeps slots free for others while the tasks of one tenant hang', async () => {
  const slots = new FairSlots(2, 1);
  for (let count = 0; count < 3; count += 1) void slots.run(() => new Promise(() => undefined), 'slow');
  expect(await slots.run(async () => 'done', 'shop')).toBe('done');
});
