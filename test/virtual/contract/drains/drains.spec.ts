/** Callers, confirmed drains and evacuations. */
import { beforeEach, describe } from '@jest/globals';
import { useCliStage } from '../cli/cli-stage.js';
import { callersSuite } from './callers.suite.js';
import { aliasSuite, evacuateSuite, evacuationRecordsSuite } from './evacuate.suite.js';
import { readinessSuite } from './readiness.suite.js';

const stage = useCliStage({ testsPerCluster: 6 });

// The callers of a platform that has just started or stopped may be reconnecting, so drains take their fixed time then.
beforeEach(() => stage.pass(6000));

describe('callers', () => callersSuite(stage));
describe('corral evacuate', () => evacuateSuite(stage));
describe('an evacuation', () => evacuationRecordsSuite(stage));
describe('corral evacuate with a DNS alias', () => aliasSuite(stage));
describe('readiness and overrides', () => readinessSuite(stage));
