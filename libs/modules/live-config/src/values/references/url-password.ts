/** A generated password may have characters that end the password of a URL, so a reference in that place is percent-encoded. */
import { replaceMarks } from './marks.js';

/** Where a URL has a password: before its host, or in a parameter of its query, as the URLs of JDBC do. */
export type PasswordPlace = 'authority' | 'query';

/** Stands for a mark while the text around it is examined. */
const PLACE = '\0';
/** The password of a URL follows the colon after its user, and ends at the at sign before its host. */
const PASSWORD = /(?<=:\/\/[^\s/?#@:]{0,256}:)[^\s/?#@]{1,256}(?=@)/gu;
/** A URL up to its fragment. The driver of MariaDB decodes no parameter, so its URLs are left out. */
const URL_TEXT = /(?<!jdbc:mariadb(?::\w{1,16})?):\/\/[^\s#"']+/gu;
const SECRET_PARAMETER = /[?&][\w.-]{0,64}(?:password|passwd|pwd|secret|token|key)=[^&]+/giu;
/** RFC 3986 allows all other characters in a password. A percent sign is allowed only before two hexadecimal digits. */
const NOT_ALLOWED = /%(?![\da-fA-F]{2})|[^\w.~!$&'()*+,;=:%-]/gu;
/** These characters end a parameter, or are read as something else in it. */
const NOT_ALLOWED_IN_QUERY = /%(?![\da-fA-F]{2})|[\s#&+]/gu;

type Span = readonly [from: number, to: number];

const spansOf = (text: string, pattern: RegExp, offset = 0): Span[] =>
  [...text.matchAll(pattern)].map(({ 0: { length }, index }) => [offset + index, offset + index + length]);

/** Says for each mark of a text, in their order, in which password of a URL it stands, if in any. */
export function findMarksInUrlPasswords(text: string): (PasswordPlace | undefined)[] {
  if (!text.includes('://')) return [];
  const shape = replaceMarks(text.replaceAll(PLACE, '_'), () => PLACE);
  const passwords = spansOf(shape, PASSWORD);
  const parameters = spansOf(shape, URL_TEXT).flatMap(([from, to]) =>
    spansOf(shape.slice(from, to), SECRET_PARAMETER, from),
  );
  const placeAt = (at: number): PasswordPlace | undefined => {
    const covers = ([from, to]: Span): boolean => from <= at && at < to;
    if (passwords.some(covers)) return 'authority';
    return parameters.some(covers) ? 'query' : undefined;
  };
  const places: (PasswordPlace | undefined)[] = [];
  for (let at = shape.indexOf(PLACE); at >= 0; at = shape.indexOf(PLACE, at + 1)) places.push(placeAt(at));
  return places;
}

/**
 * A shared value is the password itself, so all of it is encoded. Any other keeps escapes such as `%40`, because dotenv-expand makes the
 * authors of `.env` files encode a password by hand.
 */
export function encodeUrlPassword(password: string, place: PasswordPlace, isShared: boolean): string {
  // Half of a surrogate pair cannot be encoded, and would throw.
  const text = password.replaceAll(/\p{Surrogate}/gu, '\uFFFD');
  if (isShared) return encodeURIComponent(text);
  return text.replaceAll(place === 'query' ? NOT_ALLOWED_IN_QUERY : NOT_ALLOWED, encodeURIComponent);
}
