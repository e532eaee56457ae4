import { AuthFailedError, Client, TlsError } from '@corral/client';
import { Injectable } from '@nestjs/common';

/** Remembers that the ensemble has refused this process for good. The client has closed then, and no outage explains that. */
@Injectable()
export class ConnectionRefusal {
  #reason: string | undefined;

  constructor(client: Client) {
    const read = (): void => {
      if (client.state !== 'closed') return;
      // A closed client rejects with the cause of its end.
      client.connected().catch((error: unknown) => {
        if (error instanceof AuthFailedError || error instanceof TlsError) this.#reason = error.message;
      });
    };
    client.onState(read);
    read();
  }

  /** `undefined` unless the process was refused. */
  get reason(): string | undefined {
    return this.#reason;
  }
}
