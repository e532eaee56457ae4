import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { client, stage, store } from '../../store-stage.fake.js';
import type { DocumentChange, DocumentWrite, SourceFormat } from '../../values/documents.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { valueAt } from '../../values/look-up.js';
import type { Scope } from '../../values/names.js';
import { SecretRecords } from '../../znodes/secret-records.js';
import type { ConfigStore } from '../config-store.js';

const keys = new KeyRing([{ id: 'k', key: randomBytes(32) }]);
const DEFAULTS = { namespace: SCOPE.namespace };
const SECRET = 'db: { password: "{encrypt}first" }';
const TYPED = 'db: { password: second }';
const PLAIN = 'db: { password: "{unencrypted}second" }';
const CIPHERTEXT = expect.stringMatching(/^\{aes-gcm:k\}/);
let keyed: ConfigStore;

type Place = Partial<DocumentWrite> & { readonly scope?: Scope };

const yaml = (content: string, more: Partial<DocumentWrite> = {}): DocumentWrite => ({
  name: 'main',
  format: 'yaml',
  content,
  ...more,
});
const publish = (on: ConfigStore, changes: DocumentChange[], scope: Scope = SCOPE) =>
  stage.run(on.publish({ scope, changes }));
const write = (on: ConfigStore, content: string, { scope, ...more }: Place = {}) =>
  publish(on, [yaml(content, more)], scope);
const stored = async (name = 'main') => (await stage.run(store.getDocument(SCOPE, { name }))).content;
/** Returns `db.password` as it is stored, and as a subscriber with the keys gets it. */
const password = (...profiles: string[]): Promise<unknown[]> =>
  stage.run(
    Promise.all(
      [false, true].map(async (decrypt) => {
        const { values } = await keyed.effective(SCOPE, { decrypt, profiles });
        return valueAt(values, 'db.password');
      }),
    ),
  );

beforeEach(() => {
  keyed = stage.store(client, { keys });
});

describe('a value that replaces a secret', () => {
  beforeEach(() => write(keyed, SECRET));

  const FORMATS: [SourceFormat, (value: string) => string][] = [
    ['yaml', (value) => `db:\n  password: "${value}" # rotated\n`],
    ['yaml', (value) => `db.password: |-\n  ${value}\nport: 1\n`],
    ['yaml', (value) => `shared: &pw "${value}"\ndb: { password: *pw }\n`],
    ['yaml', (value) => `base: &base { password: "${value}" }\ndb: { <<: *base }\n`],
    ['json', (value) => `{"db": {"password": "${value}"}}`],
    ['properties', (value) => `db.password=${value}\n`],
    ['toml', (value) => `[db]\npassword = "${value}"\n`],
    ['env', (value) => `db.password='${value}'\n`],
  ];

  describe.each(FORMATS)('in the format %s (%#)', (format, contentOf) => {
    it.each([
      ['is encrypted', 'second', [CIPHERTEXT, 'second']],
      ['keeps the secret if it is the mask', '{encrypted}', [CIPHERTEXT, 'first']],
      ['is plain text if it says so', '{unencrypted}second', ['second', 'second']],
    ])('%s', async (_what, value, expected) => {
      await write(keyed, contentOf(value), { format });
      expect(await password()).toEqual(expected);
    });
  });

  it.each([
    ['a number', '12345678', [CIPHERTEXT, '12345678']],
    ['an empty string', '""', [CIPHERTEXT, '']],
    ['null', 'null', [null, null]],
    ['the mask without quotes', '{encrypted}', [CIPHERTEXT, 'first']],
    ['the mask behind a mark', '"{encrypt}{encrypted}"', [CIPHERTEXT, 'first']],
  ])('may be %s', async (_what, literal, expected) => {
    await write(keyed, `db:\n  password: ${literal}\n`);
    expect(await password()).toEqual(expected);
  });

  it.each([
    ['the same password', 'first', (): ConfigStore => keyed],
    ['its mask, even without keys', '{encrypted}', (): ConfigStore => store],
  ])('changes nothing if it is %s', async (_what, value, storeOf) => {
    expect(await write(storeOf(), `db: { password: "${value}" }`)).toMatchObject({ isUnchanged: true });
  });

  it('is refused without keys, unless it says that it is no secret', async () => {
    await expect(write(store, TYPED)).rejects.toThrow(/main\/db\/password is a secret, .*--key-file.*\{unencrypted\}/);
    const { warnings } = await write(store, 'db: { password: "{unencrypted}public" }');
    expect(warnings).toEqual([expect.stringContaining('is no longer encrypted')]);
    await write(store, 'db: { password: public }\nport: 1');
    expect(await password()).toEqual(['public', 'public']);
  });

  it('is encrypted when its document gets another name', async () => {
    await publish(keyed, [{ name: 'main', delete: true }, yaml(TYPED, { name: 'database' })]);
    expect(await password()).toEqual([CIPHERTEXT, 'second']);
  });

  it('is encrypted in a text document, whose mask changes nothing', async () => {
    const pem = { name: 'pem', format: 'text' } as const;
    for (const content of ['{encrypt}first', 'second\n', '{encrypted}']) await write(keyed, content, pem);
    const { content } = await stage.run(keyed.getDocument(SCOPE, { name: 'pem' }, { decrypt: true }));
    expect([await stored('pem'), content]).toEqual([CIPHERTEXT, 'second\n']);
  });

  it('is encrypted in a large document, in a worker thread', async () => {
    const padding = Array.from({ length: 2000 }, (_, i) => `key${i}: ${i}\n`).join('');
    stage.ensemble.automatic();
    await keyed.publish({ scope: SCOPE, changes: [yaml(`${padding}${TYPED}`)] });
    const { content } = await keyed.getDocument(SCOPE, { name: 'main' });
    stage.ensemble.stopAutomatic();
    expect(content).toMatch(/password: "\{aes-gcm:k\}/);
  });

  it('is shown in a plan as it will be stored', async () => {
    const planned = async (content: string): Promise<unknown> => {
      const scopes = [{ application: SCOPE.application, documents: [yaml(content)] }];
      const plan = await stage.run(keyed.plan({ ...DEFAULTS, scopes }));
      return plan.scopes.flatMap(({ documents }) => documents.flatMap(({ values }) => values));
    };
    expect(await planned(TYPED)).toMatchObject([{ before: '{encrypted}', after: '{encrypted}' }]);
    expect(await planned('db: { password: "{unencrypted}first" }')).toMatchObject([{ after: '{unencrypted}' }]);
    expect(await planned('db: { password: "{encrypted}" }')).toEqual([]);
    expect(await planned('db: { password: first }')).toEqual([]);
  });
});

describe('a value that overrides a secret', () => {
  const LAYERS: [string, Place, Place][] = [
    ['of the defaults, in an application', { scope: DEFAULTS }, {}],
    ['of the defaults, in a profile', { scope: DEFAULTS }, { profile: 'prod' }],
    ["of the defaults' profile, in that profile", { scope: DEFAULTS, profile: 'prod' }, { profile: 'prod' }],
    ['of the application, in a profile', {}, { profile: 'prod' }],
    ['of another document', {}, { name: 'overrides' }],
    ['of defaults that are encrypted as a whole', { scope: DEFAULTS, encrypted: true }, {}],
  ];

  it.each(LAYERS)('%s, is encrypted', async (_where, secret, override) => {
    await write(keyed, 'port: 1', { name: 'other' });
    await write(keyed, SECRET, secret);
    await write(keyed, TYPED, override);
    expect(await password('prod')).toEqual([CIPHERTEXT, 'second']);
  });

  it.each(LAYERS)('%s, has that secret if it is the mask', async (_where, secret, override) => {
    await write(keyed, SECRET, secret);
    await write(keyed, 'db: { password: "{encrypted}" }', override);
    expect(await password('prod')).toEqual([CIPHERTEXT, 'first']);
  });

  it('of the same release is encrypted', async () => {
    await publish(keyed, [yaml(SECRET), yaml(TYPED, { profile: 'prod' })]);
    expect(await password('prod')).toEqual([CIPHERTEXT, 'second']);
  });

  it('of the same plan is shown as encrypted', async () => {
    const scopes = [{ documents: [yaml(SECRET)] }, { application: SCOPE.application, documents: [yaml(TYPED)] }];
    expect(JSON.stringify(await stage.run(keyed.plan({ ...DEFAULTS, scopes })))).not.toMatch(/first|second/);
  });

  it('stays plain text while it is unchanged, because its readers may have no key', async () => {
    await write(store, PLAIN);
    await write(keyed, SECRET, { scope: DEFAULTS });
    expect((await write(keyed, `${TYPED}\nport: 1`)).warnings).toBeUndefined();
    expect(await password()).toEqual(['second', 'second']);
    await expect(write(store, 'db: { password: third }')).rejects.toThrow('there is no key ring');
    await write(keyed, 'db: { password: fourth }');
    expect(await password()).toEqual([CIPHERTEXT, 'fourth']);
  });

  it('keeps its type if it is a number or a boolean of a document that is encrypted as a whole', async () => {
    await write(keyed, 'pool: 5\ntls: true', { scope: DEFAULTS, encrypted: true });
    await write(keyed, 'pool: 20\ntls: false');
    expect(await stored()).toBe('pool: 20\ntls: false');
  });
});

describe('a value without a mark', () => {
  const effective = async (decrypt: boolean, scope: Scope = SCOPE) =>
    (await stage.run(keyed.effective(scope, { decrypt }))).values;

  it.each([
    ['DB_PASSWORD', 'tea-4-two'],
    ['dbPass', 'tea-4-two'],
    ['client-secret', 'tea-4-two'],
    ['AWS_SECRET_ACCESS_KEY', 'tea-4-two'],
    ['apiKey', 'tea-4-two'],
    ['GITHUB_TOKEN', 'tea-4-two'],
    ['url', 'postgres://app:tea-4-two@db/shop'],
    ['cache', 'redis://:tea@two@cache'],
    ['jdbc', 'jdbc:mysql://db/shop?user=app&password=tea-4-two'],
    ['dsn', 'app:tea-4-two@tcp(db:3306)/shop'],
    ['conninfo', 'host=db password=tea-4-two'],
    ['password', 12_345_678],
  ])('is encrypted if it is %s: %s', async (name, value) => {
    await write(keyed, JSON.stringify({ [name]: value }));
    expect([await effective(false), await effective(true)]).toEqual([{ [name]: CIPHERTEXT }, { [name]: `${value}` }]);
  });

  it('is a secret if it refers to a password of its .env file', async () => {
    await write(keyed, '# corral-dialect: shell\nDB_PASSWORD=tea-4-two\nARGS="-p $DB_PASSWORD"\nHOST=db\n', {
      format: 'env',
    });
    expect(await effective(false)).toEqual({ DB_PASSWORD: CIPHERTEXT, ARGS: '{encrypted}', HOST: 'db' });
  });

  it.each([
    ['API_KEY_2', 'one'],
    ['DB_PASSWORD_PROD', 'two'],
    ['API_KEY_LIVE', 'three'],
    ['API_KEY_PRD_EU', 'four'],
    ['STRIPE_KEY', 'rk_demo_51Hq8LmZx2Vb7Nc4Tr9Wd'],
    ['CLIENT_SECRET_GOOGLE', 'DEMO-a8Kd2mQx7Lp4Vz9Rt3Yb'],
    ['PRIVATE_KEY_BASE64', 'TFMwdExTMUNSVWRKVGlCUVVr9w=='],
    ['SECRETS_STRIPE', '9f86d081884c7d659a2feaa0c55ad015'],
    ['STORAGE', 'AccountName=shop;AccountKey=one;EndpointSuffix=example'],
    ['BUS', 'SharedAccessKeyName=send;SharedAccessKey=two'],
    ['POSTMARK_KEY', '3f2b8c1e-7a4d-4e9b-b5c6-0d1e2f3a4b5c'],
    ['COOKIE_KEY', 'keyboard-cat'],
    ['MAPS', `AIza${'De-mo_1'.repeat(5)}`],
    ['REDIS_AUTH', 'sesame'],
    ['NEO4J_AUTH', 'neo4j/sesame'],
    ['PARTNER_AUTH', 'shop:sesame'],
    ['authorization', 'Bearer sesame'],
    ['DB_PW', 'one'],
    ['rootpw', 'two'],
    ['GITHUB_PAT', 'three'],
    ['RELEASE_BOT', `ghp_${'Demo1'.repeat(8)}`],
    ['ALERTS_URL', `https://hooks.slack.com/services/T0DEMO/B0DEMO/${'Demo1'.repeat(5)}`],
    ['FEISHU_URL', 'https://open.feishu.cn/open-apis/bot/v2/hook/3f2b8c1e-7a4d-4e9b-b5c6-0d1e2f3a4b5c'],
    ['WECOM_URL', 'https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=3f2b8c1e-7a4d-4e9b-b5c6-0d1e2f3a4b5c'],
    ['TEAMS_URL', 'https://shop.webhook.office.com/webhookb2/3f2b8c1e-7a4d-4e9b-b5c6-0d1e2f3a4b5c/IncomingWebhook/a'],
    ['TELEGRAM_URL', `https://api.telegram.org/bot123456789:${'Demo1'.repeat(7)}/sendMessage`],
    ['ENCRYPT_KEY', 'keyboard-cat'],
    ['aesKey', 'sixteen-letters!'],
    ['OSS_SK', 'Demo1Demo2Demo3Demo4'],
    ['RPC_URL', 'https://rpc.example/v1?network=main&api_key=Demo1Demo2Demo3Demo4'],
    ['BLOB_URL', 'https://blob.example/c?sv=2022&sig=Demo1Demo2Demo3%3D'],
    ['HASH_SALT', 'Demo1Demo2Demo3Demo4'],
    ['GCP_JSON', '{"installed": {"client_secret": "four"}}'],
    ['DB_URL', 'postgres://app:ab/cd+ef@db/shop'],
    ['AZURE_URL', 'postgres://app@shop:one@db/shop'],
    ['ORACLE_URL', 'jdbc:oracle:thin:app/one@db:1521/shop'],
    ['ODBC', 'Server = db; Password = one;'],
    ['GIT_URL', 'https://Demo1Demo2Demo3Demo4@git.example/shop.git'],
    ['OTEL_EXPORTER_OTLP_HEADERS', 'Authorization=Bearer Demo1Demo2Demo3Demo4'],
    ['SERVICE_ROLE', 'eyJDemo1Demo2Demo3.eyJDemo4.Demo5'],
    ['PASSWORD_DB', 'one'],
    ['storepass', 'two'],
    ['pwd', 415_000],
    ['redis_pass', 123_456],
    ['apiKey', 12_345_678],
    ['identity', '-----BEGIN EC PRIVATE KEY-----\nthree'],
  ])('is encrypted as the only value of a namespace: %s', async (name, value) => {
    await write(keyed, JSON.stringify({ [name]: value }));
    expect(await effective(false)).toEqual({ [name]: CIPHERTEXT });
  });

  it('stays as it is, even without keys, if it only has to do with a secret', async () => {
    const values = {
      ...{ tokenTtl: 3600, passwordMinLength: 8, maxToken: 4096, requirePassword: true, USE_PASSWORD: 'false' },
      ...{ TOKEN_URL: 'https://login:8443/a@b', passwordFile: '/run/pw', cacheKey: 'carts', bypass: 'yes' },
      ...{ rowsPerPass: 5000, token: 128_000, maxTotalToken: 10_000_000, PROFILE_URL: 'http://web:${PORT}/@me' },
      ...{ proxy_pass: 'http://web', password: '${DB_PASSWORD}', secret: '' },
      ...{ flagKey: 'new-checkout-2024-v2', sortKey: 'customerLastOrderTimestamp', COMMIT: '9f86d081884c7d659a2feaa0' },
      ...{ AWS_ACCESS_KEY_ID: 'DEMO4IOSFODNN7EXAMPLE', STRIPE_PUBLISHABLE_KEY: 'pk_demo_51Hq8LmZx2Vb7Nc4Tr9Wd' },
      ...{ auth: 'keycloak', SMTP_AUTH: 'cram-md5', DB_AUTH: 'scram-sha-256', REDIS_AUTH: 'no', author: 'pat' },
      ...{ SERVICES_AUTH: 'auth:8080', PROXY_AUTH: 'https://login/check', LOG_LEVEL_AUTH: 'debug', compat: 'v1' },
      ...{ FILE_PAT: '*.log', LIMITS: '{"tokenTtl": "1h", "password": ""}', authorization: 'Bearer ${TOKEN}' },
      ...{ RESET_URL: 'https://shop/reset?token={token}&sort=created_at_descending', SALT_ROUNDS: '10', salt: 'sea' },
      ...{ NOTIFY_URL: 'https://shop/webhooks/v2/payment-intent-succeeded-handler', TITLE_SK: 'Objednavka' },
      ...{ tokenIssuer: 'https://login/9f86d081884c7d659a2feaa0', secretFile: '/run/9f86d081884c7d659a2feaa0' },
    };
    await write(store, JSON.stringify(values));
    expect(await effective(false)).toEqual(values);
  });

  it('is encrypted if its key has been a secret anywhere in the namespace, unless it is a number', async () => {
    const [sibling, stranger] = [
      { ...SCOPE, application: 'till' },
      { ...SCOPE, namespace: 'bank' },
    ];
    await write(keyed, 'pin: "{encrypt}one"\nport: "{encrypt}5432"', { profile: 'prod' });
    await publish(keyed, [{ name: 'main', profile: 'prod', delete: true }]);
    for (const scope of [SCOPE, sibling, stranger]) await write(keyed, 'pin: two\nport: 80', { scope });
    expect([await effective(false), await effective(false, sibling), await effective(false, stranger)]).toEqual([
      { pin: CIPHERTEXT, port: 80 },
      { pin: CIPHERTEXT, port: 80 },
      { pin: 'two', port: 80 },
    ]);
  });

  it("is refused while Spring's mirror would leave it out", async () => {
    await stage.run(
      new SecretRecords(client, '/corral/config').markPlainMirror(SCOPE.namespace, new AbortController().signal),
    );
    await expect(write(keyed, TYPED)).rejects.toThrow('set platform.spring.decrypt');
    for (const content of [PLAIN, SECRET, TYPED]) await write(keyed, content);
    expect(await password()).toEqual([CIPHERTEXT, 'second']);
  });
});

it('a mask does not stand for the secret of another profile', async () => {
  await write(keyed, SECRET, { profile: 'prod' });
  await expect(write(keyed, 'db: { password: "{encrypted}" }', { profile: 'dev' })).rejects.toThrow(
    'no secret to keep',
  );
});

it.each([
  ['in another spelling', 'api: { clientSecret: second }'],
  ['by a list', 'api: { client-secret: [second] }'],
])('a secret that is replaced %s stays secret', async (_how, content) => {
  await write(keyed, 'api: { client-secret: "{encrypt}first" }');
  await write(keyed, content);
  expect(await stored()).not.toContain('second');
});

it('a mask under a key that has no secret is refused', async () => {
  await write(keyed, SECRET);
  await expect(write(keyed, 'db: { pass: "{encrypted}" }')).rejects.toThrow('this key has no secret to keep');
});

describe('the secrets of a list', () => {
  const MASK = '{encrypted}';
  const listOf = (...users: [name: string, password: string][]): string =>
    JSON.stringify({ users: users.map(([name, password]) => ({ name, password, isAdmin: false })) });
  const passwords = async (): Promise<unknown> => {
    const { values } = await stage.run(keyed.effective(SCOPE, { decrypt: true }));
    return (values['users'] as { name: string; password: string }[]).map(({ name, password }) => `${name}:${password}`);
  };

  beforeEach(() => write(keyed, listOf(['alice', '{encrypt}pw-a'], ['bob', '{encrypt}pw-b'])));

  it('are all encrypted when an item is inserted, and the passwords are typed', async () => {
    await write(keyed, listOf(['carol', 'pw-c'], ['alice', 'pw-a'], ['bob', 'pw-b']));
    expect(await stored()).not.toContain('pw-');
    expect(await passwords()).toEqual(['carol:pw-c', 'alice:pw-a', 'bob:pw-b']);
  });

  it.each([
    [
      'an item is appended',
      listOf(['alice', MASK], ['bob', MASK], ['carol', 'pw-c']),
      ['alice:pw-a', 'bob:pw-b', 'carol:pw-c'],
    ],
    ['the last one is removed', listOf(['alice', MASK]), ['alice:pw-a']],
    ['one is edited', listOf(['alicia', MASK], ['bob', MASK]), ['alicia:pw-a', 'bob:pw-b']],
  ])('are kept by their masks when %s', async (_change, content, expected) => {
    await write(keyed, content);
    expect(await passwords()).toEqual(expected);
  });

  it.each([
    ['the first is removed', listOf(['bob', MASK])],
    ['one is inserted', listOf(['carol', 'pw-c'], ['alice', MASK], ['bob', 'pw-b'])],
    ['the first is removed, the next edited and one appended', listOf(['bobby', MASK], ['carol', 'pw-c'])],
    ['two are swapped', listOf(['bob', MASK], ['alice', MASK])],
  ])('do not pass to another item through masks when %s', async (_change, content) => {
    await expect(write(keyed, content)).rejects.toThrow('may stand for the secret of another item');
  });

  it('are not guessed when one of several bare secrets is removed', async () => {
    await write(keyed, 'tokens: ["{encrypt}a", "{encrypt}b"]');
    await expect(write(keyed, `tokens: ["${MASK}"]`)).rejects.toThrow('its list has changed');
  });

  it('make the new strings of a mixed list secrets too, and leave its numbers and its plain values', async () => {
    await write(keyed, 'env: [80, info, "{encrypt}pw-a"]');
    await write(keyed, 'env: [81, pw-a, debug, info]');
    expect(await stored()).toMatch(/^env: \[81, "\{aes-gcm:k\}.*", "\{aes-gcm:k\}.*", info\]$/);
  });
});

describe('the masks of a document that is encrypted as a whole', () => {
  beforeEach(() => write(keyed, 'db: { password: first, pool: 5, tls: true }', { encrypted: true }));

  it.each([
    ['its content', '{encrypted}'],
    ['its values', '{"db": {"password": "{encrypted}", "pool": "{encrypted}", "tls": "{encrypted}"}}'],
  ])('change nothing when %s are written back', async (_what, content) => {
    await write(keyed, content, { format: 'json' });
    const { values } = await stage.run(keyed.effective(SCOPE, { decrypt: true }));
    expect([await stored(), values]).toEqual([CIPHERTEXT, { db: { password: 'first', pool: 5, tls: true } }]);
  });

  it('do not hide from a plan that the encryption ends', async () => {
    const documents = [yaml('db: { password: "{unencrypted}first" }', { encrypted: false })];
    const { scopes } = await stage.run(
      keyed.plan({ ...DEFAULTS, scopes: [{ application: SCOPE.application, documents }], reapply: true }),
    );
    expect(scopes[0]!.documents[0]!.values[0]).toMatchObject({ before: '{encrypted}', after: '{unencrypted}' });
  });
});

describe('a rollback to a release in which a secret key was plain text', () => {
  const warned = [expect.stringContaining('as plain text')];

  beforeEach(() => write(keyed, PLAIN));

  it.each([{}, { encrypted: true }])('encrypts the value that it restores (%j)', async (how) => {
    await write(keyed, SECRET, how);
    await stage.run(keyed.rollback(SCOPE, 1));
    const { values } = await stage.run(keyed.effective(SCOPE, { decrypt: true }));
    expect([await stored(), values]).toEqual([expect.stringContaining('{aes-gcm:'), { db: { password: 'second' } }]);
  });

  it.each([
    ['without keys', () => store.rollback(SCOPE, 1)],
    ['in an emergency', () => keyed.emergencyRollback(SCOPE, 1, 'the keys are lost')],
  ])('restores it as it was %s', async (_when, rollBack) => {
    await write(keyed, SECRET);
    expect([(await stage.run(rollBack())).warnings, await stored()]).toEqual([warned, 'db: { password: "second" }']);
  });

  it('restores it as it was for a subscriber that lacks the keys', async () => {
    const subscription = stage.subscribe(client);
    await stage.run(subscription.started());
    await stage.publish(keyed, SECRET);
    await stage.pass(1000);
    const { warnings } = await stage.run(keyed.rollback(SCOPE, 1));
    await stage.pass(1000);
    expect([warnings, subscription.current.release]).toEqual([warned, 3]);
  });
});

describe('an object in place of a secret', () => {
  const OBJECT = 'db: { password: { privateKey: second, version: 2 } }';

  it.each([SCOPE, DEFAULTS])('of %j has its strings encrypted', async (scope) => {
    await write(keyed, SECRET, { scope });
    await write(keyed, OBJECT);
    expect(await stored()).toMatch(/privateKey: .\{aes-gcm:k\}.*version: 2/);
    const { values } = await stage.run(keyed.effective(SCOPE, { decrypt: true }));
    expect(valueAt(values, 'db.password.privateKey')).toBe('second');
  });

  it('stays secret when its writer adds the missing quotes', async () => {
    for (const content of [SECRET, OBJECT, TYPED]) await write(keyed, content);
    expect(await password()).toEqual([CIPHERTEXT, 'second']);
  });

  it('is encrypted if it is a string that overrides the section of one', async () => {
    await write(keyed, SECRET, { scope: DEFAULTS });
    await write(keyed, `db: '{"password":"second"}'`);
    expect(await stored()).toMatch(/^db: .\{aes-gcm:k\}/);
  });

  it('stays plain if it overrides a plain key beside a secret', async () => {
    await write(keyed, 'db.password: "{encrypt}first"\ndb.password.encoder: bcrypt', { scope: DEFAULTS });
    await write(keyed, 'db.password.encoder: argon\ndb.host: main');
    expect(await stored()).toBe('db.password.encoder: argon\ndb.host: main');
  });

  it('is refused if its publisher has no keys', async () => {
    await write(keyed, SECRET);
    await expect(write(store, OBJECT)).rejects.toThrow('there is no key ring');
  });

  it('is not a dotted key that only begins with the name of the secret', async () => {
    await write(keyed, SECRET, { scope: DEFAULTS });
    await write(keyed, 'db.password.encoder=bcrypt\n', { format: 'properties' });
    expect(await stored()).toContain('bcrypt');
  });
});
