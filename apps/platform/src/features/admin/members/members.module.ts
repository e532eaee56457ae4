import { Module } from '@nestjs/common';
import { apiControllers } from '../../../transport/api-controller.js';
import { EnsembleFeeds } from './ensemble-feed.js';
import { EnsembleSampler } from './ensemble-sampler.js';
import { EnsembleSurvey } from './ensemble-survey.js';
import { MEMBERS, MembersService } from './members.service.js';

/** Reports the status of the ensemble's members to operators. */
@Module({
  controllers: apiControllers(MEMBERS, MembersService),
  providers: [EnsembleSurvey, EnsembleSampler, EnsembleFeeds, MembersService],
  exports: [EnsembleSurvey],
})
export class MembersModule {}
