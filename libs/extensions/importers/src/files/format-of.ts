import type { DocumentFormat, SourceFormat } from '@corral/live-config';
import { basename, extname } from 'node:path';

/** The formats of documents, as options name them. */
export const FORMATS = ['yaml', 'json', 'properties', 'text'] as const satisfies DocumentFormat[];

/** By the ending of a file name; `text` for others. */
export function formatOf(file: string): DocumentFormat {
  const ending = extname(file).slice(1).toLowerCase();
  return ending === 'yml' ? 'yaml' : (FORMATS.find((format) => format === ending) ?? 'text');
}

/** The same for a file that is published, which may also be `.env`, `.env.production`, `production.env` or TOML. */
export function sourceFormatOf(file: string): SourceFormat {
  const format = formatOf(file);
  if (format !== 'text') return format;
  if (/\.toml$/iu.test(file)) return 'toml';
  return /^\.env(?:\.|$)|\.env$/iu.test(basename(file)) ? 'env' : 'text';
}
