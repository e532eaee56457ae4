/** Plain scalars as SnakeYAML reads them for Spring Boot: by YAML 1.1, without timestamps. Corral reads YAML 1.2. */

const TRUE = /^(?:yes|Yes|YES|true|True|TRUE|on|On|ON)$/u;
const FALSE = /^(?:no|No|NO|false|False|FALSE|off|Off|OFF)$/u;
const NULL = /^(?:~|null|Null|NULL|)$/u;
const INTEGER = /^(?:0b_*[01][01_]*|0_*[0-7][0-7_]*|0|[1-9][\d_]*|0x_*[\da-fA-F][\da-fA-F_]*)$/u;
const FLOAT =
  /^(?:\d[\d_]*\.[\d_]*(?:[eE][-+]?\d+)?|\d[\d_]*[eE][-+]?\d+|\.[\d_]+(?:[eE][-+]?\d+)?|\.(?:inf|Inf|INF))$/u;
/** `1:30` is 90. */
const BASE_60 = /^(?:[1-9][\d_]*(?::[0-5]?\d)+|\d[\d_]*(?::[0-5]?\d)+\.[\d_]*)$/u;

/** The value that Spring serves. Numbers that a double cannot hold are text, as they are in Corral. */
export function springScalar(source: string): string | number | boolean {
  if (NULL.test(source)) return '';
  if (TRUE.test(source) || FALSE.test(source)) return TRUE.test(source);
  if (/^\.(?:nan|NaN|NAN)$/u.test(source)) return 'NaN';
  const unsigned = source.replace(/^[-+]/u, '');
  const digits = unsigned.replaceAll('_', '');
  const sign = source.startsWith('-') ? -1 : 1;
  if (INTEGER.test(unsigned)) {
    const whole = BigInt(sign) * BigInt(digits.replace(/^0(?=\d)/u, '0o'));
    return Number.isSafeInteger(Number(whole)) ? Number(whole) : String(whole);
  }
  if (BASE_60.test(unsigned)) return sign * digits.split(':').reduce((sum, step) => sum * 60 + Number(step), 0);
  if (!FLOAT.test(unsigned)) return source;
  const number = sign * (/inf/iu.test(digits) ? Infinity : Number(digits));
  return Number.isFinite(number) ? number : String(number);
}
