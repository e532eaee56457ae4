/** Takes a rule out of the product. Returns how to restore it. */
export type Mutation = () => () => void;

/** A fault that a simulation must find. */
export interface Mutant {
  readonly name: string;
  /** The invariants whose violation shows this fault. Any other failure may be an artefact of the mutation. */
  readonly violates: readonly string[];
  readonly apply: Mutation;
}

/** Replaces a property, such as a method of a prototype, with what `change` makes of the original. */
export function replacing<T, Name extends keyof T>(
  target: T,
  name: Name,
  change: (original: T[Name]) => NoInfer<T[Name]>,
): Mutation {
  return () => {
    const original = target[name];
    target[name] = change(original);
    return () => void (target[name] = original);
  };
}

export function together(...mutations: readonly Mutation[]): Mutation {
  return () => {
    const restores = mutations.map((mutate) => mutate());
    return () => restores.toReversed().forEach((restore) => restore());
  };
}
