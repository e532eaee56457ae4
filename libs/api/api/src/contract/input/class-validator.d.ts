/** The files of class-validator's CommonJS build have no declarations beside them. */
declare module 'class-validator/cjs/*' {
  export * from 'class-validator';
}
