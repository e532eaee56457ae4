/** A lookup that takes longer than this is probably waiting for a name server that is off, which costs 5 s. */
const PATIENCE_MS = 250;
/** The names of instances come and go, so the memory is bounded. */
const NAMES_MAX = 100_000;

type OnAddresses<Address> = (error: (Error & { readonly code?: string }) | null, addresses: Address[]) => void;

/** What `LastKnown` needs of the system. */
export interface LastKnownInputs<Address> {
  readonly lookUp: (name: string, done: OnAddresses<Address>) => void;
  readonly after: (ms: number, run: () => void) => void;
}

/**
 * Looks names up each time, because a server may have moved, but answers with the last known addresses if the lookup is slow or fails.
 * Only another answer replaces them, because with `myhostname` in nsswitch.conf, glibc reports an outage of DNS as an unknown name.
 * A lookup outlives the attempt that began it, so the next attempt succeeds even if every lookup takes longer than the time to connect.
 */
export class LastKnown<Address> {
  readonly #known = new Map<string, Address[]>();
  /** The callers that wait for each lookup. They share it, because a lookup occupies a thread. */
  readonly #waiting = new Map<string, Set<OnAddresses<Address>>>();

  constructor(private readonly inputs: LastKnownInputs<Address>) {}

  /** The names whose first lookup is under way. */
  get unresolved(): string[] {
    return [...this.#waiting.keys()].filter((name) => !this.#known.has(name));
  }

  /** The number of addresses that a name had at its last lookup, or 1 before the first. */
  countOf(name: string): number {
    return this.#known.get(name)?.length ?? 1;
  }

  addressesOf(name: string, done: OnAddresses<Address>): void {
    const waiting = this.#waiting.get(name) ?? new Set();
    waiting.add(done);
    const known = this.#known.get(name);
    if (known !== undefined) this.inputs.after(PATIENCE_MS, () => void (waiting.delete(done) && done(null, known)));
    if (this.#waiting.has(name)) return;
    this.#waiting.set(name, waiting);
    this.inputs.lookUp(name, (error, found) => {
      if (this.#known.size >= NAMES_MAX && !this.#known.has(name)) this.#known.delete(this.#known.keys().next().value!);
      if (error === null) this.#known.set(name, found);
      this.#waiting.delete(name);
      const addresses = this.#known.get(name);
      for (const each of waiting)
        if (waiting.delete(each)) each(addresses === undefined ? error : null, addresses ?? []);
    });
  }
}
