import type { ConnectionState } from '@corral/client';
import type { KeyRing } from '@corral/live-config';
import { type ConfigClient, ScopeReader } from '@corral/live-config/internal';
import type { Logger } from '@corral/primitives';
import { type ConfigListener, type ConfigSelection, ServedConfig, type TableParts } from './served-config.js';
import { SharedWatches } from './shared-watches.js';

export interface ConfigTableOptions {
  readonly root: string;
  readonly keys: KeyRing | undefined;
  readonly logger: Logger;
}

/**
 * The configurations that a platform serves. It has thousands, so whatever they can share is kept here once: the reader, the watch and the
 * listener of the connection.
 */
export class ConfigTable {
  readonly #parts: TableParts;
  readonly #rows = new Set<ServedConfig>();

  constructor(client: ConfigClient, { keys, logger, root }: ConfigTableOptions) {
    const reader = new ScopeReader(client, root);
    const watches = SharedWatches.of(client, reader.root);
    this.#parts = { client, keys, logger, reader, watches, onClosed: (row) => void this.#rows.delete(row) };
    client.onState((state: ConnectionState) => {
      for (const row of this.#rows) row.connectionChanged(state);
    });
  }

  /** Follows a configuration until the row is closed. @throws InvalidInputError */
  open(selection: ConfigSelection, listener: ConfigListener): ServedConfig {
    const row = new ServedConfig(this.#parts, selection, listener);
    this.#rows.add(row);
    return row;
  }
}
