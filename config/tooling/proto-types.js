/** Writes the TypeScript types of the platform's gRPC responses. With `--check`, fails if a file is outdated. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';

const PLATFORM = join(import.meta.dirname, '../../apps/platform');
const GENERATOR = createRequire(import.meta.url).resolve('@grpc/proto-loader/build/bin/proto-loader-gen-types.js');

/** The generator writes a file for each message. Requests are left out: their DTOs are their types. */
function responsesIn(directory) {
  return readdirSync(directory)
    .filter((file) => !file.endsWith('Request.ts'))
    .sort()
    .map((file) => readFileSync(join(directory, file), 'utf8'))
    .filter((text) => !text.includes('grpc.Client'))
    .map((text) => /^export interface \w+ \{$.*?^\}$/ms.exec(text)[0])
    .join('\n\n')
    .replaceAll(/_corral_\w+_v1_/g, '')
    .replaceAll(/^ {2}'_\w+'.*\n/gm, '')
    .replaceAll(/^\s*(\/\*\*|\*).*\n/gm, '')
    .replaceAll(/number \| string( \| Long)?/g, 'number')
    .replaceAll(/(\(\w+\)\[\])/g, 'readonly $1')
    .replaceAll(/export interface (\w+) \{\n\}/g, 'export type $1 = Record<string, never>;');
}

// Only handwritten handlers use these types, so a feature whose methods all come from its rows has none.
const features = ['config', 'failover', 'registry', 'sharding'];
const protoOf = (feature) => `corral/${feature}/v1/${feature}.proto`;
const out = mkdtempSync(join(tmpdir(), 'corral-proto-types-'));
try {
  const options = ['--grpcLib=@grpc/grpc-js', `--outDir=${out}`, '-I', join(PLATFORM, 'proto')];
  execFileSync(process.execPath, [GENERATOR, ...options, '--', ...features.map(protoOf)]);
  for (const feature of features) {
    const file = join(PLATFORM, `src/features/${feature}/dto/${feature}.proto-types.ts`);
    const head = `// Generated from ${protoOf(feature)} by config/tooling/proto-types.js. Do not edit.\n\n`;
    const types = responsesIn(join(out, 'corral', feature, 'v1'));
    const text = await format(head + types, { ...(await resolveConfig(file)), filepath: file });
    if (!process.argv.includes('--check')) writeFileSync(file, text);
    else if (readFileSync(file, 'utf8') !== text) throw new Error(`${file} is outdated; run ${import.meta.filename}`);
  }
} finally {
  rmSync(out, { recursive: true });
}
