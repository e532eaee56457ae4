/** A member that serves needs only a quorum: the remaining ones may join seconds later. */
import type { TestEnsemble } from '../../interop/harness/index.js';
import { eventually } from './eventually.js';

/** Waits until these members serve and exactly one of them leads. Returns that one. */
export async function untilServing(ensemble: TestEnsemble, ids = ensemble.ids): Promise<number> {
  let leaders: number[] = [];
  await eventually(`members ${ids.join(', ')} serve`, async () => {
    const modes = await Promise.all(ids.map((id) => ensemble.mode(id)));
    leaders = ids.filter((_, at) => modes[at] === 'leader');
    return leaders.length === 1 && !modes.includes(undefined);
  });
  return leaders[0]!;
}
