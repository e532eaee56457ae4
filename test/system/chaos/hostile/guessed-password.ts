/** The password that Apache ZooKeeper gives a session: 16 bytes of `java.util.Random`, whose seed is the session id and a known number. */
export function guessedPassword(sessionId: bigint): Buffer {
  const password = Buffer.alloc(16);
  const mask = (1n << 48n) - 1n;
  let seed = (BigInt.asUintN(64, sessionId ^ 0xb3415c00n) ^ 0x5deece66dn) & mask;
  for (let at = 0; at < password.length; at += 4) {
    seed = (seed * 0x5deece66dn + 0xbn) & mask;
    password.writeInt32LE(Number(BigInt.asIntN(32, seed >> 16n)), at);
  }
  return password;
}
