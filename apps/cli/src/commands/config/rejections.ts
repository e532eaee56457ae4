import type { Rejection } from '@corral/api';

export const describeRejections = ({ length }: readonly Rejection[]): string =>
  `rejected by ${length} subscriber${length === 1 ? '' : 's'}`;
