import { isScalar, LineCounter, parseDocument, type Scalar, visit } from 'yaml';

const SHOWN_MAX = 10;
const SWITCH = /^(?:[Yy]es|YES|[Nn]o|NO|[Oo]n|ON|[Oo]ff|OFF)$/;
/** Octal, binary, with separators, and base 60. */
const OLD_NUMBER = /^[-+]?(?:0[0-7]+|0b[01_]+|\d+_[\d_]*(?:\.[\d_]*)?|[1-9]\d*(?::[0-5]?\d)+(?:\.\d*)?)$/;
const DATE = /^\d{4}-\d\d-\d\d(?:[Tt ]\d\d?:\d\d:\d\d.*)?$/;

/**
 * Names the unquoted scalars that reach a program as something else than its own parser would make of them. Corral reads YAML 1.2, and
 * PyYAML, Ruby and SnakeYAML read 1.1. It quotes no value, which may be a secret.
 */
export function yamlDoubts(content: string, file: string): string[] {
  const lineCounter = new LineCounter();
  const parsed = parseDocument(content, { version: '1.2', uniqueKeys: false, lineCounter, logLevel: 'silent' });
  const doubts: string[] = [];
  let name = '';
  visit(parsed, {
    Pair: (_key, { key }) => void (name = isScalar(key) ? (key.source ?? '') : ''),
    Scalar(role, node) {
      if (node.type !== 'PLAIN' || node.tag !== undefined) return;
      const doubt = role === 'key' ? doubtAboutKey(node) : doubtAboutValue(node);
      if (doubt !== undefined) doubts.push(`${file}:${lineCounter.linePos(node.range![0]).line}: ${name}: ${doubt}`);
    },
  });
  const more = doubts.length - SHOWN_MAX;
  return [...doubts.slice(0, SHOWN_MAX), ...(more > 0 ? [`${file}: and ${more} more such values`] : [])];
}

function doubtAboutKey({ source = '', value }: Scalar): string | undefined {
  const isText = typeof value === 'string' && ![SWITCH, OLD_NUMBER, DATE].some((pattern) => pattern.test(source));
  return isText || source === '<<' ? undefined : 'the key is delivered as a string; quote it to say so';
}

function doubtAboutValue({ source = '', value }: Scalar): string | undefined {
  if (typeof value === 'string' && SWITCH.test(source)) {
    return 'the value is delivered as a string, but is a boolean in YAML 1.1; write true or false, or quote it';
  }
  if (OLD_NUMBER.test(source) && (typeof value === 'string' || /^[-+]?0\d+$/.test(source))) {
    return 'the value is delivered as a string, but is a number in YAML 1.1; write a plain decimal, or quote it';
  }
  return typeof value === 'string' && DATE.test(source)
    ? 'the date is delivered as a string; quote it to say so'
    : undefined;
}

export function warnOfDoubts(format: string, content: string, file: string): void {
  if (format === 'yaml') for (const doubt of yamlDoubts(content, file)) console.error(`corral: ${doubt}`);
}
