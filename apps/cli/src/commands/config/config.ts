import type { DefineCommand } from '../../command-line/command-table.js';
import { defineCopy } from './as-code/copy.js';
import { defineExplain } from './as-code/explain.js';
import { definePlanAndApply } from './as-code/plan-and-apply.js';
import { defineDelete } from './delete.js';
import { defineEdit } from './edit.js';
import { defineEncryption } from './encryption.js';
import { defineExport } from './export.js';
import { defineImport } from './import.js';
import { defineKeyReads, defineUnset } from './keys/keys.js';
import { definePromoteKeys } from './keys/promote-keys.js';
import { definePolicy } from './policy.js';
import { definePublish } from './publish.js';
import { defineReads } from './reads.js';
import { defineReleases } from './releases.js';
import { defineSchema } from './schema.js';
import { defineSet } from './set.js';

/** `corral config list|get|set|edit|publish|history|import|…` */
export const config: DefineCommand = (group) => {
  defineReads(group);
  defineKeyReads(group);
  defineExplain(group);
  defineSet(group);
  defineUnset(group);
  defineEdit(group);
  definePublish(group);
  defineDelete(group);
  definePlanAndApply(group);
  definePromoteKeys(group);
  defineCopy(group);
  defineSchema(group);
  defineEncryption(group);
  defineReleases(group);
  definePolicy(group);
  defineImport(group);
  defineExport(group);
};
