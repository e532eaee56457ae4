/** A short part of production.spec.ts: the adoption, one failover and the restore. */
import { production15 } from './harness/databases.js';
import { productionSuite } from './production.suite.js';

productionSuite(production15, ['break the archive, then kill the primary']);
