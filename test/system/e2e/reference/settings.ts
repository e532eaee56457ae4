/** docs/reference/settings.md, from the annotated sample files. The servers' own tests compare those with the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';

const INTRODUCTION = `Settings are validated at startup. An error names the file, the key and the allowed values. Uncommented values below are the defaults; commented ones are examples.`;

const MEMBER = `\`corral serve FILE\` reads a \`corral.yaml\` or ZooKeeper's \`zoo.cfg\`. The \`zoo.cfg\` keys are in brackets. Java system properties are accepted as keys, with or without the \`zookeeper.\` prefix. Unsupported ZooKeeper keys produce a warning, or stop the start if they concern security.`;

const PLATFORM = `\`corral platform FILE\` reads the \`platform\` section, which can also be part of a member's \`corral.yaml\`. Environment variables override the file: \`CORRAL_PLATFORM_HTTP_PORT\` sets \`http.port\`, and \`CORRAL_PLATFORM_AUTH_TOKEN_FILE\` sets \`auth.tokenFile\`.`;

export function settingsReference(): string {
  return [
    INTRODUCTION,
    '## Member',
    MEMBER,
    sample('corral.yaml'),
    '## Platform',
    PLATFORM,
    sample('platform.yaml'),
  ].join('\n\n');
}

/** The file without its header comment. */
function sample(name: string): string {
  const text = readFileSync(join(repositoryRoot(), 'config', name), 'utf8');
  return `\`\`\`yaml\n${text.replace(/^(?:#.*\n)+\n?/, '')}\`\`\``;
}
