export { type MemberAddress, memberAddresses } from '@corral/client/internal';
