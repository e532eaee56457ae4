/** How far the charts of a service look back. */
export const MINUTE_MS = 60_000;
export const PERIODS = [
  { value: '15', label: '15 min' },
  { value: '60', label: '1 h' },
  { value: '1440', label: '1 day' },
];
export const MINUTES = PERIODS.map(({ value }) => value);
