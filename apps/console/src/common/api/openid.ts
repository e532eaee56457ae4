/** Sign-in by redirect to an OpenID provider: authorization code with PKCE. */
import type { UserManager } from 'oidc-client-ts';
import { renewalDelayMs, tokenOf } from './openid-token.js';
import { currentToken, onTokenChange, renewToken, setToken } from './token.js';

interface Provider {
  readonly issuer: string;
  readonly clientId: string;
  readonly scope: string;
  readonly audience: string;
}

const RENEWAL_TRIES = 6;
const RETRY_MS = 10_000;

const settings = document.querySelector<HTMLMetaElement>('meta[name="corral-openid"]')?.content;

/** What the platform wrote into the page; `undefined`: it offers no such sign-in. */
export const provider = settings === undefined ? undefined : (JSON.parse(decodeURIComponent(settings)) as Provider);

let manager: Promise<UserManager> | undefined;
let renewal: ReturnType<typeof setTimeout> | undefined;
let failure: string | undefined;

/** Why the return from the provider did not sign the user in. */
export const signInFailure = (): string | undefined => failure;

/** Leaves for the provider, which sends the browser back to the current page. */
export async function redirectToProvider(): Promise<void> {
  if (!isSecureContext) throw new Error('single sign-on requires HTTPS');
  await (await managerOf(provider!)).signinRedirect({ state: location.href });
}

/** Completes a sign-in if the browser has just come back from the provider, and keeps the token renewed. Never rejects. */
export async function resumeSignIn(): Promise<void> {
  if (provider === undefined) return;
  const query = new URLSearchParams(location.search);
  const isCallback = query.has('state') && (query.has('code') || query.has('error'));
  let page = document.baseURI;
  try {
    const users = await managerOf(provider);
    const user = await (isCallback ? users.signinRedirectCallback() : users.getUser());
    if (isCallback && user !== null) {
      setToken(tokenOf(user, provider.audience));
      if (typeof user.state === 'string' && user.state.startsWith(page)) page = user.state;
    }
    // Without a refresh token the library would use a frame, which the page's policy forbids.
    if (user?.refresh_token !== undefined) renewLater(users, tokenOf(user, provider.audience), isCallback);
    onTokenChange(() => {
      clearTimeout(renewal);
      void users.removeUser();
    });
  } catch (error) {
    failure = (error as Error).message;
  }
  // The code must not stay in the address bar or the history.
  if (isCallback) history.replaceState(null, '', page);
}

function renewLater(users: UserManager, token: string, isNew: boolean): void {
  const delayMs = renewalDelayMs(token, { isNew, nowMs: Date.now() });
  if (delayMs !== undefined) renewal = setTimeout(() => void renew(users, token, RENEWAL_TRIES), delayMs);
}

async function renew(users: UserManager, token: string, tries: number): Promise<void> {
  const user = await users.signinSilent().catch(() => null);
  // The user has signed out meanwhile, and the library has stored the new tokens all the same.
  if (currentToken() !== token) return users.removeUser();
  if (user === null) {
    if (tries > 1) renewal = setTimeout(() => void renew(users, token, tries - 1), RETRY_MS);
    return;
  }
  const renewed = tokenOf(user, provider!.audience);
  // A provider need not issue another ID token.
  if (renewed === token) return;
  renewToken(renewed);
  renewLater(users, renewed, true);
}

function managerOf({ clientId, issuer, scope }: Provider): Promise<UserManager> {
  return (manager ??= import('oidc-client-ts').then(
    ({ UserManager, WebStorageStateStore }) =>
      new UserManager({
        authority: issuer,
        client_id: clientId,
        redirect_uri: document.baseURI,
        scope,
        automaticSilentRenew: false,
        requestTimeoutInSeconds: 10,
        stateStore: new WebStorageStateStore({ store: sessionStorage }),
      }),
  ));
}
