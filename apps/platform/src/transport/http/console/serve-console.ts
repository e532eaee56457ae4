import { CONSOLE_FILES, VIEW_NAMES } from '@corral/console';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { readdirSync, readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { notRouted } from '../../../core/errors/problem-of.js';
import type { PlatformConfig } from '../../../core/settings/load-platform-configuration.js';
import { type HttpReply, type HttpRequest, pathOf } from '../exchange.js';
import { compressedBody, isCompressed } from '../json-body.js';
import { sendProblem } from '../problem.filter.js';

/** Each view has a path of its own, which can be shared: the page finds out what to show. */
const PAGE_PATHS = ['/', ...VIEW_NAMES.flatMap((name) => [`/${name}`, `/${name}/*`])];

/** Says whether a route is the console's. They need no token: the console asks for one, and sends it with what it reads. */
export function isConsoleRoute(route: string): boolean {
  return route === '/icon.svg' || route === '/assets/*' || PAGE_PATHS.includes(route);
}

/** `providerOrigins`: the console gets its tokens there. */
const securityHeaders = (providerOrigins: readonly string[]): Record<string, string> => ({
  'Content-Security-Policy': [
    "default-src 'none'",
    "script-src 'self'",
    // Components set styles while they run.
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "font-src 'self'",
    ["connect-src 'self'", ...providerOrigins].join(' '),
    "base-uri 'self'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; '),
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
});

/** Their names change with their content. */
const FOR_A_YEAR = 'public, max-age=31536000, immutable';

/** The page carries the settings that the console needs before anyone has signed in. */
const metaTag = (name: string, settings: object): string =>
  `<meta name="${name}" content="${encodeURIComponent(JSON.stringify(settings))}" />`;

/** Serves the web console at `/`. Its files are read at the first request. */
export function serveConsole(application: NestFastifyApplication, config: PlatformConfig): void {
  const { oidcAudience: audience, oidcClientId: clientId, oidcIssuer: issuer, oidcScope: scope } = config;
  const hasProvider = issuer !== undefined && clientId !== undefined;
  const headers = securityHeaders(hasProvider ? [new URL(issuer).origin] : []);
  const { environmentColor: color, environmentLinks: links, environmentName: name } = config;
  const meta =
    (hasProvider ? metaTag('corral-openid', { audience, clientId, issuer, scope }) : '') +
    metaTag('corral-environment', { name, color, links });
  let files: ConsoleFiles | undefined;
  const read = (): ConsoleFiles | undefined => (files ??= ConsoleFiles.read(CONSOLE_FILES));
  const server = application.getHttpAdapter().getInstance();
  const sendPage = (request: HttpRequest, reply: HttpReply): void | Promise<void> => {
    const found = read();
    const root = wayToRoot(pathOf(request));
    // The build of the packages without their web files has the documentation at least.
    if (found === undefined) return void reply.redirect(`${root}docs`);
    const bytes = Buffer.from(found.page.replace('<base href="./"', `${meta}<base href="${root}"`));
    return send(reply.headers(headers).header('Cache-Control', 'no-cache'), {
      type: 'text/html; charset=utf-8',
      bytes,
    });
  };
  const sendFile = (request: HttpRequest, reply: HttpReply): void | Promise<void> => {
    const path = pathOf(request);
    const file = read()?.find(path.slice(1));
    if (file === undefined) return sendProblem(reply, notRouted(path));
    return send(
      reply.headers(headers).header('Cache-Control', path.startsWith('/assets/') ? FOR_A_YEAR : 'no-cache'),
      file,
    );
  };
  for (const path of PAGE_PATHS) server.get(path, sendPage);
  for (const path of ['/icon.svg', '/assets/*']) server.get(path, sendFile);
}

/** The root as seen from a path, so that the console also works below a path of a proxy. */
export function wayToRoot(path: string): string {
  return '../'.repeat(path.split('/').length - 2) || './';
}

async function send(reply: HttpReply, { type, bytes }: WebFile): Promise<void> {
  reply.header('Content-Type', type).header('Vary', 'Accept-Encoding');
  if (!isCompressed(bytes, reply.request.headers['accept-encoding'])) return void reply.send(bytes);
  const compressed = await compressedBody(bytes);
  return void reply.header('Content-Encoding', 'gzip').send(compressed);
}

/** A file as browsers get it. */
interface WebFile {
  readonly type: string;
  readonly bytes: Buffer;
}

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.md': 'text/plain; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};

/** The static files of the console, read once. Only what was in the folder then is served, so no path leads out of it. */
class ConsoleFiles {
  readonly #files: ReadonlyMap<string, WebFile>;

  private constructor(
    /** The page, whose scripts do all else. */
    readonly page: string,
    files: ReadonlyMap<string, WebFile>,
  ) {
    this.#files = files;
  }

  /** `undefined`: the console has not been built. */
  static read(folder: URL): ConsoleFiles | undefined {
    const files = new Map<string, WebFile>();
    const readFolder = (path: string): void => {
      for (const entry of readdirSync(new URL(path, folder), { withFileTypes: true })) {
        const name = `${path}${entry.name}`;
        if (entry.isDirectory()) readFolder(`${name}/`);
        else files.set(name, { type: typeOf(name), bytes: readFileSync(new URL(name, folder)) });
      }
    };
    try {
      readFolder('./');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
    const page = files.get('./index.html');
    return page === undefined ? undefined : new ConsoleFiles(page.bytes.toString(), files);
  }

  /** A file by its path from the folder. */
  find(path: string): WebFile | undefined {
    return this.#files.get(`./${path}`);
  }
}

function typeOf(name: string): string {
  return TYPES[extname(name)] ?? 'application/octet-stream';
}
