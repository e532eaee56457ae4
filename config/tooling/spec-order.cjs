/** Without timings, Jest starts the largest files first. A contract spec is a few imports that run for minutes, and would end last. */
const { default: Sequencer } = require('@jest/test-sequencer');

const isLong = ({ path }) => path.includes('/test/virtual/contract/');

module.exports = class SpecOrder extends Sequencer {
  async sort(specs) {
    return (await super.sort(specs)).toSorted((a, b) => isLong(b) - isLong(a));
  }
};
