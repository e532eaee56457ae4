import { describe, expect, it } from '@jest/globals';
import { confirmedDueTime, parseDueTime } from './due-time.js';

const NOW = Date.parse('2027-03-01T12:00Z');

describe('the time of --at', () => {
  it.each([
    ['2027-03-02T18:00Z', '2027-03-02T18:00Z'],
    ['2027-03-02T18:00:30.5+01:00', '2027-03-02T17:00:30.5Z'],
    ['2027-07-02 18:00 Europe/Berlin', '2027-07-02T16:00Z'],
    ['18:00 UTC', '2027-03-01T18:00Z'],
    ['09:00 -0500', '2027-03-01T14:00Z'],
    ['09:00 Asia/Tokyo', '2027-03-02T00:00Z'],
  ])('reads %s', async (text, time) => {
    expect(await confirmedDueTime(text, NOW)).toBe(Date.parse(time));
  });

  it.each([
    ['tonight', 'must be a time'],
    ['2027-03-02', 'must be a time'],
    ['18:00 IST', 'instead of IST'],
    ['18:00 Europe/Berlim', 'unknown time zone'],
    ['2027-02-30 18:00Z', 'does not exist'],
    ['25:00 UTC', 'does not exist'],
    ['2027-03-28 02:30 Europe/Berlin', 'the clocks change'],
    ['2027-10-31 02:30 Europe/Berlin', 'the clocks change'],
  ])('refuses %s', (text, message) => {
    expect(() => parseDueTime(text, NOW)).toThrow(message);
  });

  it('needs a zone where nobody can confirm one, and shows the time with the zone of the machine', async () => {
    await expect(confirmedDueTime('2027-03-02 18:00', NOW)).rejects.toThrow(/--at "2027-03-02 18:00 \S+"/u);
  });
});
