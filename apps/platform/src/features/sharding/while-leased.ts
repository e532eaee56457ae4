import { ProblemError } from '@corral/api';
import { LeaseEndedError } from '@corral/presence';

/**
 * Awaits work for a leased worker, and converts the end of its lease to a problem. @throws ProblemError not-found when the lease has ended
 */
export async function whileLeased<T>(leaseId: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof LeaseEndedError)) throw error;
    const detail = `lease ${leaseId} has ended, and other workers may have its shards; end them, and join again`;
    throw new ProblemError('not-found', detail, { cause: error });
  }
}
