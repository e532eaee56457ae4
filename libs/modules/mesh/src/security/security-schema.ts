/** The JSON Schema of `MeshSecurity`. Unknown keys are errors, because a misspelt rule would leave a service open. */

export const closed = (properties: object, more: object = {}): object => ({
  type: 'object',
  properties,
  additionalProperties: false,
  ...more,
});
const list = (items: object): object => ({ type: 'array', items, minItems: 1, maxItems: 100 });

/** Only such names have a SPIFFE id. */
const SERVICE_NAME = '[A-Za-z0-9._-]{1,255}';
const FLAG = { type: 'boolean' };
const MTLS = { enum: ['permissive', 'strict'] };

const CONDITIONS = {
  from: list({ type: 'string', pattern: `^(\\*|${SERVICE_NAME})$` }),
  methods: list({ type: 'string', pattern: '^[A-Z][A-Z_-]{0,31}$' }),
  // Unreserved characters only: a server may or may not decode the escapes of others.
  paths: list({ type: 'string', pattern: '^(?=/)(/\\.*[\\w~-][\\w.~-]*)*/?\\*?$', maxLength: 1_024 }),
};

const ALLOW = closed(
  { ...CONDITIONS, plaintext: FLAG },
  { if: { properties: { plaintext: { const: true } }, required: ['plaintext'] }, else: { required: ['from'] } },
);
const DENY = closed(CONDITIONS, { required: ['from'] });

export const SECURITY_SCHEMA = closed({
  mtls: MTLS,
  audit: FLAG,
  defaultDeny: FLAG,
  services: {
    type: 'object',
    propertyNames: { pattern: `^${SERVICE_NAME}$` },
    additionalProperties: closed({
      mtls: MTLS,
      audit: FLAG,
      allow: { type: 'array', items: ALLOW, maxItems: 100 },
      deny: { type: 'array', items: DENY, maxItems: 100 },
    }),
  },
});
