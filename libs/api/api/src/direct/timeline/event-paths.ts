import { type CallOptions, type Client, NodeExistsError } from '@corral/client';

const JOURNAL = '/corral/journal';

/** Below the journal, so that the ACL policies of earlier releases protect events too. */
export const EVENT_PATHS = {
  journal: JOURNAL,
  /** Its data is the head of the log, and its children are the segments. */
  log: `${JOURNAL}/log`,
  /** Events that their authors have written, by key. */
  inbox: `${JOURNAL}/inbox`,
  /** The state that the log has described so far. */
  checkpoint: `${JOURNAL}/checkpoint`,
  /** An ephemeral for each platform. */
  observers: `${JOURNAL}/observers`,
  /** An `Election`. */
  recorder: `${JOURNAL}/recorder`,
} as const;

/** Creates the parents of all event znodes. Idempotent. */
export async function prepareEvents(client: Client, call: CallOptions = {}): Promise<void> {
  const { checkpoint, inbox, log, observers } = EVENT_PATHS;
  const ensure = async (path: string, data = ''): Promise<void> => {
    if ((await client.exists(path, call)) !== undefined) return;
    await client.create(path, data, call).catch((error: unknown) => {
      if (!(error instanceof NodeExistsError)) throw error;
    });
  };
  await ensure('/corral');
  await ensure(JOURNAL, '[]');
  await Promise.all([checkpoint, inbox, log, observers].map((path) => ensure(path)));
}
