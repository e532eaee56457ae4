type Outcome<Value> = { readonly value: Value } | { readonly error: unknown };

/**
 * A promise in virtual time: its continuations run at once when it is settled. Their exceptions reach the simulation, where a real promise would
 * swallow them.
 */
export class VirtualPromise<Value> implements PromiseLike<Value> {
  #outcome: Outcome<Value> | undefined;
  readonly #waiting: ((outcome: Outcome<Value>) => void)[] = [];

  /** An already resolved promise. */
  static of<Value>(value: Value): VirtualPromise<Value> {
    const eventually = new VirtualPromise<Value>();
    eventually.resolve(value);
    return eventually;
  }

  resolve(value: Value): void {
    this.#settle({ value });
  }

  reject(error: unknown): void {
    this.#settle({ error });
  }

  #settle(outcome: Outcome<Value>): void {
    this.#outcome = outcome;
    for (const go of this.#waiting.splice(0)) go(outcome);
  }

  then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((error: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): VirtualPromise<Fulfilled | Rejected> {
    const next = new VirtualPromise<Fulfilled | Rejected>();
    const go = (outcome: Outcome<Value>): void => {
      if ('error' in outcome) {
        if (onRejected) next.#follow(onRejected(outcome.error));
        else next.reject(outcome.error);
      } else if (onFulfilled) next.#follow(onFulfilled(outcome.value));
      else next.resolve(outcome.value as unknown as Fulfilled);
    };
    if (this.#outcome === undefined) this.#waiting.push(go);
    else go(this.#outcome);
    return next;
  }

  #follow(result: Value | PromiseLike<Value>): void {
    if (result !== null && typeof result === 'object' && 'then' in result) {
      void result.then(
        (value) => {
          this.resolve(value);
        },
        (error: unknown) => {
          this.reject(error);
        },
      );
    } else this.resolve(result);
  }
}
