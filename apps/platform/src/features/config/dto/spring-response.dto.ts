import type { SpringState, SpringStates, SpringTaken, SpringTakeover } from '@corral/api';
import { choice, whole, list, map, optional, record, text } from '../../../core/openapi/schema.js';

const application = text("The application, or _defaults for the namespace's own documents", { example: 'pricing' });

export const springStates = record<SpringStates>('SpringStates', "How applications stand in Spring's layout", {
  root: text('Where the layout begins', { example: '/config' }),
  applications: list(
    'Those that have a release',
    record<SpringState>('SpringState', "How an application stands in Spring's layout", {
      application,
      release: whole('The release that belongs in it', { example: 12 }),
      contexts: list('The znodes that hold its properties', text('A path', { example: '/config/pricing' })),
      pending: whole('Znodes that differ from the release still; 0: all is written'),
      skipped: map('Properties that the layout cannot hold, and why', text('Reason')),
      refused: map('Contexts in which something would be lost, and what', text('What')),
    }),
  ),
});

export const springTakeover = record<SpringTakeover>('SpringTakeover', 'What an import did', {
  applications: list(
    'By application',
    record<SpringTaken>('SpringTaken', "What became of an application's contexts", {
      application,
      contexts: list('What was found', text('A path', { example: '/config/pricing,production' })),
      outcome: choice('How it went', {
        imported: 'a release was made',
        unchanged: 'there was nothing new',
        failed: '',
      }),
      release: optional(whole('The release that was made', { example: 12 })),
      reason: optional(text('Why it failed')),
    }),
  ),
  skipped: map('Contexts that were passed over, and why', text('Reason')),
});
