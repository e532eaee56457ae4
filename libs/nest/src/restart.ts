import '@corral/sdk/restart';
