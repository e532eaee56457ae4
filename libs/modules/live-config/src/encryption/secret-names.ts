/** Recognizes a secret that nobody has marked, by the name of its key, by the password in its URL, or as a private key. */

/** Only the end of a name counts, so `passwordMinLength`, `tokenTtl` and `secret.file` are no secrets. An environment or a version may follow. */
const SECRET_ENDING =
  /(?:pass(?:word|wd|phrase)s?|(?:^|(?<!proxy) )(?:pass|pwd)|secrets?|token|credentials?|(?:api|access|account|app|auth|client|encryption|hmac|jwt|license|master|private|secret|session|shared|signing) ?keys?|secret key base)(?: (?:(?:pre)?prod|prd|production|live|staging|stage|stg|qa|uat|test|sandbox|dev|development|local|old|previous|new|next|readonly|ro|rw|eu|us|v)){0,3}$/u;
/** These names leave it open, as `STRIPE_KEY`, `cacheKey` and `secrets.stripe` do, so the value decides. */
const SECRET_HINT = /pass(?:word|wd|phrase)|secret|\btokens?\b|credential|(?:api|access|private) ?key|\bkeys?$/u;
const PUBLIC_NAME = /\b(?:public|publishable|site)\b|\b(?:id|name|arn|file|path|dir|address)$/u;
/** No word or slug has so many letters and digits in a row. */
const GENERATED_RUN = /[a-z\d]{16,}/giu;
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY/u;
/** A password before the host, as in `postgres://app:pw@db` and `app:pw@tcp(db)/shop`, or as a parameter, as in JDBC's URLs and in connection strings. */
const URL_PASSWORD =
  /:\/\/[^/:@\s]{0,256}:([^/\s]{1,1024})@|^\w{1,256}:(\S{1,1024})@tcp\(|(?:^|[?&;\s])(?:password|pwd|(?:account|sharedaccess)key)=([^&;\s]+)/iu;
/** A properties or `.env` file has only strings, and a switch or a reference to a variable gives nothing away. */
const HARMLESS_TEXT = /^(?:true|false|\$\{[\w.-]+:?\})?$/iu;
/** The end of a name decides, and the limit keeps the patterns quick. */
const NAME_LENGTH_MAX = 200;

/** Whether the last words of a key, such as `db.password`, `DB_PASSWORD` or `apiKeys.0`, say that its value is a secret. */
export function namesSecret(name: string): boolean {
  return SECRET_ENDING.test(wordsOf(name));
}

function wordsOf(name: string): string {
  return name
    .slice(-NAME_LENGTH_MAX)
    .replaceAll(/([a-z\d])([A-Z])/gu, '$1 $2')
    .toLowerCase()
    .replaceAll(/[^a-z]+/gu, ' ')
    .trim();
}

/** Whether a name hints at a secret, and its value is one string that a generator has made. */
function isGeneratedSecret(name: string, text: string): boolean {
  const words = wordsOf(name);
  if (!SECRET_HINT.test(words) || PUBLIC_NAME.test(words) || /\s|:\/\//u.test(text)) return false;
  return text.match(GENERATED_RUN)?.some((run) => /\d/u.test(run) && /\D/u.test(run)) === true;
}

/** Returns the password in a URL or a connection string, if the text has one. */
export function passwordIn(text: string): string | undefined {
  const password = URL_PASSWORD.exec(text)?.slice(1).find(Boolean);
  return password === undefined || HARMLESS_TEXT.test(password) ? undefined : password;
}

/** Whether a string is a secret without any mark. */
export function looksSecret(name: string, text: string): boolean {
  if (HARMLESS_TEXT.test(text)) return false;
  return namesSecret(name) || isGeneratedSecret(name, text) || PRIVATE_KEY.test(text) || passwordIn(text) !== undefined;
}

/** A password of digits is a number in YAML. Shorter numbers, and those of other names, are limits and counts. */
export const isNumericPassword = (name: string, text: string): boolean =>
  /pass(?:word|wd|phrase)$/iu.test(name) && /^\d{4,}$/u.test(text);

/** Whether `looksSecret` may hold for a value of a document. Parsing a long one takes time, and this search takes none. */
export const mayLookSecret = (content: string): boolean =>
  /pass|pwd|secret|token|credential|key|:\/\/[^/\s]{0,256}:[^/\s]{1,1024}@|@tcp\(|\\[u/]/iu.test(content);
