/** Configuration files as the documents that are in them. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** One document of a file. */
export interface FileDocument {
  /** The file, and which document of it when there are several. */
  readonly name: string;
  readonly format: 'yaml' | 'properties';
  readonly content: string;
  /** A copy of the document by itself. */
  readonly path: string;
}

/** The documents of every `.yml`, `.yaml` and `.properties` file below a folder. Each gets a file of its own in `copies`. */
export function documentsIn(folder: string, copies: string): FileDocument[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /\.(?:ya?ml|properties)$/u.test(file),
  );
  return files.sort().flatMap((file, i) => {
    const content = readFileSync(join(folder, file), 'utf8');
    const format = file.endsWith('.properties') ? 'properties' : 'yaml';
    const contents = format === 'yaml' ? splitYaml(content) : [content];
    return contents.map((each, j) => {
      const path = join(copies, `${i}-${j}.${format}`);
      writeFileSync(path, each);
      return { name: contents.length === 1 ? file : `${file} (${j + 1})`, format, content: each, path };
    });
  });
}

/** Spring reads the documents of a YAML file one by one; Corral has a document for each. */
function splitYaml(content: string): string[] {
  const parts = content.split(/^---(?=\s|$)/mu).filter((part) => /^\s*[^#\s]/mu.test(part));
  return parts.length > 1 ? parts : [content];
}
