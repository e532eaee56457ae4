export { subscribeRemote } from '@corral/api/internal';
