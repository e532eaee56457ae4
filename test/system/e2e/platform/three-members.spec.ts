import { describeDocumentedPrograms } from './documented-programs.suite.js';
import { describeEnsembleApi } from './ensemble-api.suite.js';
import { ThreeMemberStage } from './three-member-stage.js';
import { ThreeMembers } from './three-members.js';
import { describe } from '@jest/globals';

describe('three members', () => describeEnsembleApi(new ThreeMembers('corral')));
describeDocumentedPrograms(() => ThreeMemberStage.start('corral'));
