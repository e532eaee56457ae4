import type { DocumentEntry } from './record.js';

const FORMAT = 1;

/** A candidate that subscribers are asked to validate. Its contents are stored like those of a release. */
export interface PreflightRequest {
  readonly id: string;
  /** Whose release it would be: the application's own, or that of the namespace's defaults. */
  readonly which: 'defaults' | 'own';
  /** The number that it would get. */
  readonly release: number;
  readonly documents: readonly DocumentEntry[];
  /** With `own`: a candidate of the defaults, to take instead of the current ones. */
  readonly defaults?: Pick<PreflightRequest, 'documents' | 'release'> | undefined;
}

export function encodePreflightRequest(request: PreflightRequest): Buffer {
  return Buffer.from(JSON.stringify({ format: FORMAT, ...request }), 'utf8');
}

/** Nothing for a znode that is damaged or from a newer version. The subscriber then stays silent, and is listed as unknown. */
export function decodePreflightRequest(data: Buffer): PreflightRequest | undefined {
  try {
    const read = JSON.parse(data.toString('utf8')) as PreflightRequest & { readonly format?: unknown };
    return read.format === FORMAT && Array.isArray(read.documents) ? read : undefined;
  } catch {
    return undefined;
  }
}
