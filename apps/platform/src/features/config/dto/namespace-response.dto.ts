import type { ApplicationList, NamespaceList } from '@corral/api';
import { list, record, text } from '../../../core/openapi/schema.js';

export const namespaceList = record<NamespaceList>('NamespaceList', 'Namespaces', {
  namespaces: list('Their names', text('A namespace', { example: 'shop' })),
});

export const applicationList = record<ApplicationList>('ApplicationList', 'List the applications of a namespace', {
  applications: list('Their names', text('An application', { example: 'pricing' })),
});
