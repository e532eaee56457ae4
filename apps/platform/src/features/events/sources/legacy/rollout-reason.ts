/**
 * The controllers of releases up to 0.2.0 store why a rollout ended only as a sentence, which includes a subscriber's error. That error
 * may quote a value, and the timeline must hold none.
 */
export function withoutError(reason: string): string {
  return reason.replace(/ rejected it \(.*/su, ' rejected it');
}
