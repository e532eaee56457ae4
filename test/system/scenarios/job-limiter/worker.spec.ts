import { expect, it } from '@jest/globals';
import { Queue } from '@corral/recipes';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

scenario('a job limiter', 'job-limiter/worker', (stage) => {
  it('runs three jobs at once, the fourth when a worker dies, and finishes them all', async () => {
    await using encoder = await Service.start({ isBusy: true });
    const videos = Array.from({ length: 20 }, (_, at) => `video-${at}`);
    const queue = new Queue(stage.client, '/videos');
    for (const video of videos) await queue.put(video);
    const workers = Array.from({ length: 5 }, () => stage.start(encoder.url));
    const untilBegun = (count: number): Promise<unknown> =>
      until(
        `${count} jobs`,
        () => Promise.resolve(encoder.begun.length),
        (length) => length >= count,
      );
    await untilBegun(3);
    await stage.kill(workers.find(({ lines }) => lines.length > 0)!);
    await untilBegun(4);
    encoder.answer();
    await until(
      'all videos',
      () => queue.size(),
      (size) => size === 0,
    );
    expect(encoder.openCountMax).toBe(3);
    expect(new Set(encoder.done)).toEqual(new Set(videos));
  });
});
