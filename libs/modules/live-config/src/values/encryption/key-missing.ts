/** Why a value cannot be decrypted although the key ring has a key with its id. */
export const KEY_DIFFERS = 'the key differs from the one that encrypted the value, or the value was moved or changed';

/** Whether the text of a rejection says that the right key is not in the key ring. Acknowledgements carry only the text. */
export function isKeyMissingText(error: string): boolean {
  return error.endsWith('which is not in the key ring') || error.includes(KEY_DIFFERS);
}
