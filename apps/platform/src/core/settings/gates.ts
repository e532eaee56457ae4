/** The gates that stages of gradual releases may name: the group `platform.gates` of a corral.yaml. */
import type { GateSpec } from '@corral/live-config/internal';

const FIELDS: Readonly<Record<GateSpec['kind'], { needed: readonly string[]; more: readonly string[] }>> = {
  registry: { needed: ['service'], more: [] },
  http: { needed: ['url'], more: [] },
  prometheus: { needed: ['url', 'query'], more: ['min', 'max'] },
};

export function problemOfGate(spec: unknown): string | undefined {
  if (typeof spec !== 'object' || spec === null) return 'is a group; allowed: kind, and what that kind needs';
  const values = spec as Record<string, unknown>;
  const fields = Object.hasOwn(FIELDS, String(values['kind'])) ? FIELDS[values['kind'] as GateSpec['kind']] : undefined;
  if (fields === undefined) {
    return `kind is ${JSON.stringify(values['kind'])}; allowed: ${Object.keys(FIELDS).join(', ')}`;
  }
  const unknown = Object.keys(values).find(
    (key) => key !== 'kind' && ![...fields.needed, ...fields.more].includes(key),
  );
  if (unknown !== undefined) {
    return `${unknown} does not exist; allowed: ${['kind', ...fields.needed, ...fields.more].join(', ')}`;
  }
  for (const field of fields.needed) {
    if (typeof values[field] !== 'string' || values[field] === '') return `${field} is missing; allowed: a text`;
  }
  if (fields.needed.includes('url') && !isHttpUrl(String(values['url']))) {
    return `url is ${JSON.stringify(values['url'])}; allowed: an address that begins with http:// or https://`;
  }
  if (fields.more.includes('min')) return problemOfBounds(values['min'], values['max']);
  return undefined;
}

function problemOfBounds(min: unknown, max: unknown): string | undefined {
  const isNumber = (value: unknown): boolean => typeof value === 'number' && Number.isFinite(value);
  if (min === undefined && max === undefined) return 'has no bound; allowed: min, max or both';
  const wrong = [min, max].find((value) => value !== undefined && !isNumber(value));
  return wrong === undefined ? undefined : `min and max are numbers, not ${JSON.stringify(wrong)}`;
}

function isHttpUrl(text: string): boolean {
  return URL.canParse(text) && ['http:', 'https:'].includes(new URL(text).protocol);
}
