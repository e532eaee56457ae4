/** The commands other than `corral run`, in one file: loading the platform takes longer than most of these suites. */
import { describe } from '@jest/globals';
import { bridgeSuite } from '../consul/bridge.suite.js';
import { keyImportSuite } from '../consul/key-import.suite.js';
import { failoverAgentSuite } from '../failover/agent.suite.js';
import { failoverCommandSuite } from '../failover/command.suite.js';
import { shardCommandSuite } from '../sharding/command.suite.js';
import { useCliStage } from './cli-stage.js';
import { environmentsSuite } from './environments.suite.js';
import { heldCommandsSuite } from './held-commands.suite.js';
import { platformClientSuite } from './platform-client.suite.js';
import { platformStatusSuite } from './platform-status.suite.js';
import { waitingSuite } from './waiting.suite.js';

const stage = useCliStage();

describe('held commands', () => heldCommandsSuite(stage));
describe('commands that wait', () => waitingSuite(stage));
describe('environments', () => environmentsSuite(stage));
describe('corral shard', () => shardCommandSuite(stage));
describe('corral failover', () => failoverCommandSuite(stage));
describe('the failover agent', () => failoverAgentSuite(stage));
describe('PlatformClient', () => platformClientSuite(stage));
describe('corral bridge consul', () => bridgeSuite(stage));
describe('corral status --platforms', () => platformStatusSuite(stage));
// This suite comes last, because it adds a platform.
describe('corral config import consul', () => keyImportSuite(stage));
