/** `npm run docs` runs this program to write the generated reference pages. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { GENERATED_PAGES } from './pages.js';

for (const { file, generate } of GENERATED_PAGES) writeFileSync(join(repositoryRoot(), file), await generate());
