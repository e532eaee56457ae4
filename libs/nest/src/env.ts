import '@corral/sdk/env';
