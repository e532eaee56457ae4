/** The real readers of the files that Corral writes and imports. Each reads many files in one process. */
import { parse } from 'dotenv';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

type Values = Record<string, unknown>;
export type Reader = (files: readonly string[]) => Values[];

const parseJson = <T>(text: string): T => JSON.parse(text) as T;

/** Debian's, which has its packages. */
export const PYTHON = '/usr/bin/python3';

const outputOf = (
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = { PATH: process.env['PATH'] },
): string => execFileSync(program, args, { encoding: 'utf8', env: { LC_ALL: 'C.UTF-8', ...env }, maxBuffer: 1 << 28 });

const python =
  (module: string, expression: string): Reader =>
  (files) =>
    parseJson<Values[]>(
      outputOf(PYTHON, [
        '-c',
        `import json, sys, ${module}; print(json.dumps([${expression} for f in sys.argv[1:]]))`,
        ...files,
      ]),
    );

/** The variables whose names begin with V. */
const bash: Reader = (files) => {
  const script = `for f; do (. "$f"; for n in \${!V*}; do printf '%s\\0%s\\0' "$n" "\${!n}"; done); printf 'END\\0END\\0'; done`;
  const words = outputOf('bash', ['-c', script, 'bash', ...files]).split('\0');
  const all: Record<string, string>[] = [{}];
  for (let i = 0; i + 1 < words.length; i += 2) {
    if (words[i] === 'END') all.push({});
    else all.at(-1)![words[i]!] = words[i + 1]!;
  }
  return all.slice(0, -1);
};

/** `--env-file` merges its files, so each must have names of its own. */
const node: Reader = (files) => {
  const env = parseJson<Values>(
    outputOf(process.execPath, [...files.map((file) => `--env-file=${file}`), '-p', 'JSON.stringify(process.env)']),
  );
  return files.map((file) =>
    Object.fromEntries(Object.keys(parse(readFileSync(file))).map((name) => [name, env[name]])),
  );
};

const JAVA = `public class Read {
  static String json(Object text) {
    return ((String) text).chars().mapToObj(c -> String.format("%cu%04x", 92, c)).reduce("\\"", String::concat) + "\\"";
  }
  public static void main(String[] files) throws Exception {
    for (String file : files) {
      var properties = new java.util.Properties();
      properties.load(new java.io.FileInputStream(file));
      var members = new java.util.StringJoiner(",", "{", "}");
      properties.forEach((key, value) -> members.add(json(key) + ":" + json(value)));
      System.out.println(members);
    }
  }
}`;

const java: Reader = (files) => {
  const source = join(dirname(files[0]!), 'Read.java');
  writeFileSync(source, JAVA);
  return outputOf('java', ['-XX:TieredStopAtLevel=1', source, ...files])
    .trim()
    .split('\n')
    .map((line) => parseJson<Values>(line));
};

export const READERS = {
  bash,
  dotenv: (files) => files.map((file) => parse(readFileSync(file))),
  'node --env-file': node,
  'python-dotenv': python('dotenv', 'dotenv.dotenv_values(f)'),
  // JSON would turn a key of another type into a string.
  PyYAML: python(
    'yaml',
    `(lambda tree: {k if isinstance(k, str) else 'type of ' + repr(k): v for k, v in tree.items()})(yaml.safe_load(open(f, 'rb')))`,
  ),
  tomllib: python('tomllib', `tomllib.load(open(f, 'rb'))`),
  ElementTree: python('xml.etree.ElementTree as tree', `{'V': tree.parse(f).getroot().text}`),
  Properties: java,
} satisfies Record<string, Reader>;
