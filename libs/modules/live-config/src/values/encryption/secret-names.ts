/** Recognizes a secret that nobody has marked, by the name of its key, by the password in its URL, or as a private key. */
import { replaceMarks } from '../references/marks.js';

/** Only the end of a name counts, so `passwordMinLength`, `tokenTtl` and `secret.file` are no secrets. An environment, a role or a version may follow. */
const SECRET_ENDING =
  /(?:pass(?:word|wd|phrase)s?|(?:^|(?<!proxy) )(?:pass|pwd|pw)|(?:admin|bind|db|ftp|key|mail|redis|require|root|smtp|store|user)(?:pass|pwd?)|secrets?|token|credentials?|(?:aes|api|access|account|app|auth|cipher|client|cookie|crypto|encrypt(?:ion)?|hmac|jwt|license|master|private|secret|session|shared|sign|signing) ?keys?|secret key base)(?: (?:(?:pre)?prod|prd|production|live|staging|stage|stg|qa|uat|test|sandbox|dev|development|local|old|previous|new|next|readonly|ro|rw|eu|us|v|primary|secondary|replica|standby|master|slave|backup|read|reader|write|writer|admin|root|main|current)){0,3}$/u;
/** In a variable such as `DB_PASSWORD_REPORTING`, any word may say whose password it is, unless that word describes passwords. */
const QUALIFIED_PASSWORD =
  /^(?:[A-Z\d_]+_)?PASS(?:WORD|WD)_(?!(?:FILE|PATH|DIR|URL|URI|ID|ARN|NAME|KEY|REF|ENV|VAR|CMD|COMMAND|SOURCE|PROVIDER|LENGTH|LEN|SIZE|MIN|MAX|MINLENGTH|MAXLENGTH|TTL|AGE|DAYS|LIFETIME|TIMEOUT|EXPIRY|EXPIRES|EXPIRATION|ROTATION|HISTORY|POLICY|RULES|REGEX|PATTERN|STRENGTH|COMPLEXITY|ALGORITHM|ENCODER|ENCODING|ENCRYPTION|HASHER|SCHEME|METHOD|MODE|TYPE|FORMAT|ROUNDS|COST|ITERATIONS|ATTEMPTS|RETRIES|RESET|CHANGE|LOGIN|AUTH|AUTHENTICATION|ENABLED|DISABLED|REQUIRED|FIELD|ATTRIBUTE|COLUMN|HEADER|PARAM|PARAMETER|LABEL|HINT|PROMPT|SUBJECT|TEMPLATE|PAGE)$)[A-Z\d]+$/u;
/** These names leave it open, as `STRIPE_KEY`, `cacheKey` and `secrets.stripe` do, so the value decides. */
const SECRET_HINT =
  /pass(?:word|wd|phrase)|secret|\btokens?\b|credential|(?:api|access|private) ?key|\b(?:keys?|pat|sk|auth|salt|pepper)$/u;
/** A `pat` is a personal access token, unless its value is a pattern. */
const ACCESS_TOKEN = { name: /\S pat$/u, text: /^[\w+=-]+$/u };
/** The `auth` of a store or a protocol is its password, unless it names a mechanism. Any other `auth` may be the name of a service. */
const STORE_AUTH =
  /\b(?:redis|valkey|memcached?|cache|db|database|mongo(?:db)?|mysql|postgres|neo j|elastic(?:search)?|influx(?:db)?|smtp|mail|basic|http|proxy|npm|docker|registry|corral) ?auth$/u;
const MECHANISM =
  /^(?:[01]|yes|no|on|off|none|auto|default|(?:en|dis)abled|required|optional|basic|bearer|digest|plain|login|password|token|trust|peer|iam|ldap|kerberos|gssapi|ntlm|sasl|jwt|oidc|x?oauth2?|m?tls|x509|md5|(?:cram|scram)[\w-]*|\w+:\/\/.*|\/.*)$/iu;
/** Below any `auth`, these are credentials: the value of an HTTP header, and `user:password` unless that is a host and its port. */
const AUTH = {
  name: /\bauth(?:orization)?$/u,
  text: /^(?:(?:basic|bearer|token) [\w.~+/=-]+|[\w.@-]+:(?!\d+(?:\/|$)|\/\/)\S+)$/iu,
};
/** Some providers begin their tokens with a prefix, so that a scanner can find them under any name. A URL may carry a token too. */
const ISSUED_TOKEN =
  /\b(?:gh[opsur]_|github_pat_|glpat-|xox[abp]-|[rs]k_live_|sk-(?:proj|ant)-|whsec_|SG\.|AIza)[\w-]{20}|\beyJ[\w-]{10,200}\.eyJ|\b(?:Bearer|[Aa]uthorization[=:] ?Basic)(?: |%20)[\w.~+/=-]{16}|https?:\/\/[\w-]{20,256}@|(?:hooks\.slack\.com\/\w+|discord(?:app)?\.com\/api\/webhooks)\/[\w/-]{30}|hook[\w./?-]{0,80}[/=][\da-f]{8}(?:-?[\da-f]{4}){3}|\/bot\d+:[\w-]{30}|[?&](?:api[_-]?[kK]ey|(?:access_|auth_|api_)?token|(?:client_)?secret|sig)=[\w%.+-]{16}/u;
const JSON_MEMBER = /"([\w.-]{1,200})"\s*:\s*"([^"]*)"/gu;
const PUBLIC_NAME = /\b(?:public|publishable|site)\b|\b(?:id|name|arn|file|path|dir|address)$/u;
/** No word or slug has so many letters and digits in a row. */
const GENERATED_RUN = /[a-z\d]{16,}/giu;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/iu;
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY/u;
/**
 * A password before the host, as in `postgres://app:pw@db`, `app:pw@tcp(db)/shop` and Oracle's `app/pw@db`, or as a parameter, as in JDBC's
 * URLs, connection strings and Java's options. People do not escape the `@` of a user or the `/` of a generated password, so only digits
 * before a slash are taken for a port.
 */
const URL_PASSWORD =
  /:\/\/[^/:\s]{0,256}:([^/\s]{1,1024}|(?!\d+[/?,]|\$\{)\S{1,1024}?)@|jdbc:oracle:\w+:\w+\/(\S{1,1024})@|^\w{1,256}:(\S{1,1024})@tcp\(|(?:^|[?&;,\s"'])(?:[\w.-]{0,100}pass(?:word|wd)|pwd|(?:account|sharedaccess)key|-[\w.-]{1,100}(?:secret|token|api[._-]?key))(?:=| = )["']?(,?[^&;,\s]+)/giu;
/** A properties or `.env` file has only strings, and a switch or a reference to a variable gives nothing away. */
const HARMLESS_TEXT = /^(?:true|false|\$\{[\w.-]+:?\}|(?:\{corral:(?:ref|shared):[^{}\s]+\})+)?["']?$/iu;
const QUANTITY = /\b(?:max|min|per|limits?|total|count|size|ttl|timeouts?|expiry|lifetime)\b|s$(?<!pass)/u;
const GENERATED_DIGITS_MIN = 8;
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
function isGeneratedSecret(words: string, text: string): boolean {
  if (!SECRET_HINT.test(words) || PUBLIC_NAME.test(words) || /\s|:\/\//u.test(text)) return false;
  return UUID.test(text) || text.match(GENERATED_RUN)?.some((run) => /\d/u.test(run) && /\D/u.test(run)) === true;
}

/** Whether a name that has several meanings, as `auth` and `pat` have, holds a credential. */
function isCredential(words: string, text: string): boolean {
  if (STORE_AUTH.test(words) && !MECHANISM.test(text)) return true;
  return [ACCESS_TOKEN, AUTH].some((form) => form.name.test(words) && form.text.test(text));
}

/** Whether a string holds JSON with a secret, as the credentials of a cloud do in a variable. */
function hasSecretMember(text: string): boolean {
  return (
    /^\s*[[{]/u.test(text) && [...text.matchAll(JSON_MEMBER)].some(([, name, value]) => looksSecret(name!, value!))
  );
}

/** Returns the password in a URL or a connection string, if the text has one. */
export function passwordIn(text: string): string | undefined {
  // A reference has colons of its own, which must not look like the one before a password.
  for (const match of replaceMarks(text, () => '${reference}').matchAll(URL_PASSWORD)) {
    const password = match.slice(1).find(Boolean)!;
    if (!HARMLESS_TEXT.test(password)) return password;
  }
  return undefined;
}

/** Whether a string is a secret without any mark. */
export function looksSecret(name: string, text: string): boolean {
  if (HARMLESS_TEXT.test(text)) return false;
  const words = wordsOf(name);
  if (
    SECRET_ENDING.test(words) ||
    QUALIFIED_PASSWORD.test(name.slice(name.lastIndexOf('.') + 1).slice(-NAME_LENGTH_MAX))
  )
    return true;
  if (isGeneratedSecret(words, text) || isCredential(words, text)) return true;
  return PRIVATE_KEY.test(text) || ISSUED_TOKEN.test(text) || passwordIn(text) !== undefined || hasSecretMember(text);
}

/** A secret of digits is a number in YAML. Encryption makes it a string, so a number that may be a limit or a count must stay. */
export function isNumericSecret(name: string, text: string): boolean {
  if (!/^\d{4,}$/u.test(text)) return false;
  if (/pass(?:word|wd|phrase)$/iu.test(name)) return true;
  const words = wordsOf(name);
  if (!SECRET_ENDING.test(words) || QUANTITY.test(words)) return false;
  // Tokens and keys are also counted, but a generated one is longer than most counts.
  return /(?:pass|pwd?|secret)$/u.test(words) || text.length >= GENERATED_DIGITS_MIN;
}

/** Whether `looksSecret` may hold for a value of a document. Parsing a long one takes time, and this search takes none. */
export const mayLookSecret = (content: string): boolean =>
  ISSUED_TOKEN.test(content) ||
  /pass|pw|pat(?!h)|auth|secret|token|credential|key|sk\b|salt|pepper|:\/\/[^/:\s]{0,256}:\S{1,1024}@|@tcp\(|jdbc:oracle|\\[u/]/iu.test(
    content,
  );
