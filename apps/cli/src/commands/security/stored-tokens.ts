import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import type { PlatformClient, Schemas } from '@corral/platform-client';
import { notes } from '../../command-line/help-text.js';
import { lifetimeMs } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { outputOption, type OutputOptions, show } from '../../output/output-option.js';
import { type PlatformOptions, platformUrlsOf, viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../table.js';

type Grant = Schemas['GrantDto'];

const GRANTS = 'each as ROLE:SCOPE=NAME,SCOPE=NAME';
const GRANT_RULES = `The roles are viewer, reader, writer and admin. The scopes are namespace (a name, or
NAMESPACE/APPLICATION), and the name prefixes services, locks, failover and sharding.
* stands for all names, and ROLE:all for all scopes.`;
const SCOPES = ['namespace', 'services', 'locks', 'failover', 'sharding'];

/** `corral token issue|rotate|grant` */
export function defineStoredTokens(group: Command): void {
  const named = (name: string, summary: string, example: string) =>
    viaPlatform(group.command(name))
      .summary(summary)
      .argument('<name>', 'who uses the token; the audit log has it')
      .addOption(outputOption())
      .addHelpText('after', notes({ examples: [`corral token ${name} ${example}`] }));
  named('issue', 'store a new token in the cluster, and print it', 'web writer:services=web reader:namespace=shop/web')
    .description(`Create a token that every platform accepts. It is printed only this once.\n${GRANT_RULES}`)
    .argument('<grants...>', GRANTS, collectGrant)
    .option('--expires-in <duration>', 'lifetime, such as 12h or 30d; by default unlimited', lifetimeMs)
    .action(async (name, grants, options) => {
      const body = { grants, ...lifetimeOf(options) };
      const issued = await withTokens(options, (platform) =>
        platform.request('post', '/v1/tokens/{name}', { path: { name }, body }),
      );
      await show(options, issued, () => [issued.token]);
    });
  named('rotate', 'give a stored token a new secret, and print it', 'web --grace 1h')
    .option('--grace <duration>', 'how long the old secret keeps working, or 0; 1d by default', (text) =>
      text === '0' ? 0 : lifetimeMs(text),
    )
    .option('--expires-in <duration>', 'the new lifetime; by default as long as the last one', lifetimeMs)
    .action(async (name, options) => {
      const body = { ...(options.grace !== undefined && { graceMs: options.grace }), ...lifetimeOf(options) };
      const issued = await withTokens(options, (platform) =>
        platform.request('post', '/v1/tokens/{name}/rotate', { path: { name }, body }),
      );
      await show(options, issued, () => [issued.token]);
    });
  named('grant', 'replace the grants of a stored token', 'web writer:services=web reader:namespace=shop')
    .description(`Replace all grants of a token, and keep its secret.\n${GRANT_RULES}`)
    .argument('<grants...>', GRANTS, collectGrant)
    .action(async (name, grants, options) => {
      await withTokens(options, (platform) =>
        platform.request('put', '/v1/tokens/{name}/grants', { path: { name }, body: { grants } }),
      );
      await show(options, { name, grants }, () => [`${name} now has ${grants.map(formatGrant).join(' ')}`]);
    });
}

export async function listStoredTokens(options: OutputOptions & PlatformOptions): Promise<void> {
  const { tokens } = await withTokens(options, (platform) => platform.request('get', '/v1/tokens', {}));
  const rows = tokens.map(({ expiresAtMs, grants, name, source, state }) => [
    name,
    source,
    state,
    expiresAtMs === undefined ? 'never' : new Date(expiresAtMs).toISOString(),
    grants.map(formatGrant).join(' '),
  ]);
  await show(options, tokens, () => tableOf([['name', 'source', 'state', 'expires', 'grants'], ...rows]));
}

export async function revokeStoredToken(name: string, options: OutputOptions & PlatformOptions): Promise<void> {
  await withTokens(options, (platform) => platform.request('delete', '/v1/tokens/{name}', { path: { name } }));
  await show(options, { removed: name }, () => [`revoked ${JSON.stringify(name)}`]);
}

/** Only platforms may read the hashes, so these commands never use the ensemble. */
async function withTokens<T>(options: PlatformOptions, run: (platform: PlatformClient) => Promise<T>): Promise<T> {
  const urls = platformUrlsOf(options);
  if (urls === undefined) throw new UsageError('stored tokens are managed by a platform; set CORRAL_URL, or use --url');
  const { withPlatform } = await import('../../platform/with-platform.js');
  return withPlatform(urls, options, run);
}

const lifetimeOf = ({ expiresIn }: { readonly expiresIn?: number }): { expiresInMs?: number } =>
  expiresIn === undefined ? {} : { expiresInMs: expiresIn };

function collectGrant(text: string, before: readonly Grant[] = []): readonly Grant[] {
  const [, role, rest = ''] = /^(viewer|reader|writer|admin):(.+)$/.exec(text) ?? [];
  const pairs =
    rest === 'all' ? SCOPES.map((scope) => [scope, '*']) : rest.split(',').map((pair) => pair.split(/=(.+)/, 2));
  const scopes = new Set(pairs.filter(([scope = '', name]) => SCOPES.includes(scope) && name).map(([scope]) => scope));
  if (scopes.size === pairs.length) return [...before, { role, ...Object.fromEntries(pairs) } as Grant];
  throw new InvalidArgumentError(
    `A grant is like writer:services=web,locks=web. and names each scope once.\n${GRANT_RULES}`,
  );
}

function formatGrant({ role, ...scopes }: Grant): string {
  const pairs = Object.entries(scopes);
  const isAll = pairs.length === SCOPES.length && pairs.every(([, name]) => name === '*');
  return `${role}:${isAll ? 'all' : pairs.map((pair) => pair.join('=')).join()}`;
}
