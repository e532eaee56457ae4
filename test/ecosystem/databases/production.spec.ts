import { production15 } from './harness/databases.js';
import { productionSuite } from './production.suite.js';

productionSuite(production15);
