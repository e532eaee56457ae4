import { Module } from '@nestjs/common';
import { APP_FILTER, APP_PIPE } from '@nestjs/core';
import { InputPipe } from '../../core/input/input.pipe.js';
import { UnreadBytes } from '../../core/limits/unread-bytes.js';
import { ProblemFilter } from './problem.filter.js';
import { RequestEdge } from './request-edge.js';
import { RequestRecords } from './request-records.js';
import { RouteTable } from './route-table.js';
import { UnreadAnswers } from './unread-answers.js';

/** What every HTTP request passes. */
@Module({
  providers: [
    { provide: APP_PIPE, useClass: InputPipe },
    { provide: APP_FILTER, useExisting: ProblemFilter },
    { provide: UnreadAnswers, inject: [UnreadBytes], useFactory: (unread: UnreadBytes) => new UnreadAnswers(unread) },
    ProblemFilter,
    RequestEdge,
    RequestRecords,
    RouteTable,
  ],
  exports: [ProblemFilter, RequestEdge, UnreadAnswers],
})
export class HttpModule {}
