/** An OpenID provider on loopback, with one client that gets tokens for itself, and optionally the console. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/** What of `oidc-provider` is used: it has no types. */
interface ProviderModule {
  readonly default: new (issuer: string, configuration: object) => Provider;
}

interface Provider {
  readonly Grant: new (owner: object) => { addOIDCScope(scope: string): void; save(): Promise<string> };
  callback(): RequestListener;
  interactionFinished(request: IncomingMessage, response: ServerResponse, result: object): Promise<void>;
}

const AUDIENCE = 'corral';
const SECRET = 'secret-of-pricing';

/** A running provider. */
export class OpenIdProvider {
  readonly audience = AUDIENCE;
  readonly #server: Server;
  readonly #module: ProviderModule;
  readonly #clients: object[] = [];
  #answer: RequestListener = () => undefined;

  private constructor(server: Server, module: ProviderModule) {
    this.#server = server;
    this.#module = module;
    server.on('request', (request, response) => this.#answer(request, response));
    this.rotateKey();
  }

  static async start(): Promise<OpenIdProvider> {
    const name = 'oidc-provider';
    const server = createServer().listen(0, '127.0.0.1');
    // Longer than a test: a connection that is closed while it is used again fails the request.
    server.keepAliveTimeout = 600_000;
    await once(server, 'listening');
    return new OpenIdProvider(server, (await import(name)) as ProviderModule);
  }

  get issuer(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Registers the console as a public client, whose id is the audience. Its user `ada` is in the group `pricing-team`. */
  admitConsole(redirectUri: string): void {
    const grants = { grant_types: ['authorization_code', 'refresh_token'], response_types: ['code'] };
    this.#clients.push({
      client_id: AUDIENCE,
      token_endpoint_auth_method: 'none',
      redirect_uris: [redirectUri],
      ...grants,
    });
    this.rotateKey();
  }

  /** Signs with a new key from now on, and forgets the old one. */
  rotateKey(): void {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const key = { ...privateKey.export({ format: 'jwk' }), kid: randomUUID(), use: 'sig', alg: 'RS256' };
    const resource = { scope: '', accessTokenFormat: 'jwt', accessTokenTTL: 600, jwt: { sign: { alg: 'RS256' } } };
    const provider = new this.#module.default(this.issuer, {
      jwks: { keys: [key] },
      clients: [
        ...this.#clients,
        {
          client_id: 'pricing',
          client_secret: SECRET,
          grant_types: ['client_credentials'],
          redirect_uris: [],
          response_types: [],
        },
      ],
      features: {
        clientCredentials: { enabled: true },
        devInteractions: { enabled: false },
        resourceIndicators: {
          enabled: true,
          getResourceServerInfo: (_context: unknown, audience: string) => ({
            ...resource,
            audience: audience.replace('urn:', ''),
          }),
        },
      },
      claims: { openid: ['sub'], profile: ['groups'], email: ['email'] },
      conformIdTokenClaims: false,
      findAccount: (_context: unknown, sub: string) => ({
        accountId: sub,
        claims: () => ({ sub, groups: ['pricing-team'] }),
      }),
      clientBasedCORS: () => true,
      issueRefreshToken: () => true,
      // The console sends the ID token, and renews it after half of so short a life.
      ttl: { AccessToken: 3600, IdToken: 20 },
      extraTokenClaims: () => ({ groups: ['pricing-team', 'everyone-else'] }),
    });
    const answer = provider.callback();
    this.#answer = (request, response) =>
      request.url!.startsWith('/interaction/') ? void logIn(provider, request, response) : answer(request, response);
  }

  /** A token of the client `pricing`, which is in the group `pricing-team`. */
  async token(audience = AUDIENCE): Promise<string> {
    const response = await fetch(`${this.issuer}/token`, {
      method: 'POST',
      headers: { Authorization: `Basic ${Buffer.from(`pricing:${SECRET}`).toString('base64')}` },
      body: new URLSearchParams({ grant_type: 'client_credentials', resource: `urn:${audience}` }),
    });
    const { access_token: token, ...others } = (await response.json()) as { readonly access_token?: string };
    if (token === undefined) throw new Error(`no token: ${JSON.stringify(others)}`);
    return token;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

/** The provider's login page. */
async function logIn(provider: Provider, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.url!.endsWith('?cancel')) {
    return provider.interactionFinished(request, response, {
      error: 'access_denied',
      error_description: 'the user has cancelled',
    });
  }
  if (!request.url!.endsWith('?ada')) {
    const page = '<link rel="icon" href="data:,"><a href="?ada">Log in as ada</a> <a href="?cancel">Cancel</a>';
    return void response.writeHead(200, { 'content-type': 'text/html' }).end(page);
  }
  const grant = new provider.Grant({ accountId: 'ada', clientId: AUDIENCE });
  grant.addOIDCScope('openid profile email');
  return provider.interactionFinished(request, response, {
    login: { accountId: 'ada' },
    consent: { grantId: await grant.save() },
  });
}
