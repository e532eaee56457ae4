import { CallerProgress } from '@corral/api';
import type { CallerIdentity } from '@corral/registry';

/** Which state of one service the program has loaded. A `version` is one content of the list that templates see. */
export class TemplateProgress {
  readonly progress: CallerProgress;
  readonly #canConfirm: boolean;
  #version = 0;
  #revision: string | undefined;
  /** The instances that are not UP, each with the version since which it is so. */
  #unusedSince = new Map<string, number>();
  #loaded: { readonly version: number; readonly revision: string | undefined; readonly isProven: boolean } | undefined;

  constructor(identity: CallerIdentity, canConfirm: boolean) {
    this.progress = new CallerProgress('template', identity);
    this.#canConfirm = canConfirm;
    this.#publish();
  }

  received(revision: string, unusedIds: readonly string[], isListChanged: boolean): void {
    if (isListChanged) this.#version += 1;
    this.#revision = revision;
    this.#unusedSince = new Map(unusedIds.map((id) => [id, this.#unusedSince.get(id) ?? this.#version]));
    this.#publish();
  }

  /** Call it before the templates are rendered, and the returned function when the program has the result. */
  rendering(): (isProven: boolean) => void {
    const [version, revision] = [this.#version, this.#revision];
    return (isProven) => {
      this.#loaded = { version, revision, isProven };
      this.#publish();
    };
  }

  /** The rendering that began this watch has been loaded. */
  loadedFirst(isProven: boolean): void {
    this.#loaded ??= { version: 0, revision: undefined, isProven };
    this.#publish();
  }

  #publish(): void {
    if (this.#loaded?.version === this.#version) this.#loaded = { ...this.#loaded, revision: this.#revision };
    const { isProven = true, revision, version = -1 } = this.#loaded ?? {};
    const confirms = this.#canConfirm && isProven;
    const released = [...this.#unusedSince].filter(([, since]) => confirms && since <= version).map(([id]) => id);
    this.progress.set({ revision, released, confirms });
  }
}
