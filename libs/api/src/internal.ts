/** For Corral's own packages: it may change in any release. */
export type {};
