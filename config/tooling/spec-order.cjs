/**
 * Starts the contract specs first. Without timings, Jest starts the largest files first, and a contract spec is only a few imports but runs
 * for minutes, so it would end last.
 */
const { default: Sequencer } = require('@jest/test-sequencer');

const isLong = ({ path }) => path.includes('/test/virtual/contract/');

module.exports = class SpecOrder extends Sequencer {
  async sort(specs) {
    return (await super.sort(specs)).toSorted((a, b) => isLong(b) - isLong(a));
  }
};
