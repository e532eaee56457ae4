/** The router decodes a path with `decodeURI`, which leaves the escapes of these characters: `#$&+,/:;=?@`. */
const RESERVED = /%(?:2[346BCF]|3[ABDF]|40)/giu;

/** Returns the name that a parameter of a route stands for. */
export function nameInPath(parameter: string): string {
  return parameter.replaceAll(RESERVED, (escape) => decodeURIComponent(escape));
}
