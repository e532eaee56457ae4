import { unpooled } from '@corral/client/internal';

/** Makes something of each object once, and keeps it as long as the object. Bytes are kept outside Node's buffer pool. */
export function onceForEach<Key extends object, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const made = new WeakMap<Key, Value>();
  return (key) => {
    let value = made.get(key);
    if (value === undefined) {
      value = make(key);
      if (Buffer.isBuffer(value)) value = unpooled(value) as Value;
      made.set(key, value);
    }
    return value;
  };
}
