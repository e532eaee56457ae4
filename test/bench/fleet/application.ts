/** An application's configuration, as its publisher knows it. */
const KEYS = 20;

export class Application {
  /** The newest release that was confirmed to its publisher. In etcd, it is the revision of the key. */
  release = 0;

  constructor(
    readonly namespace: string,
    readonly name: string,
  ) {}

  /** A document of about 500 bytes, which depends on the application and on `variant`. */
  document(variant: number): string {
    const values = Array.from({ length: KEYS }, (_, key) => [`setting${key}`, `value-${key}`] as const);
    return JSON.stringify({ ...Object.fromEntries(values), application: `${this.namespace}/${this.name}`, variant });
  }
}
