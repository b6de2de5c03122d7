// Object versions through the JavaScript client. Arguments: URL, bucket, object name, and "batched" for fast batches.
import assert from "node:assert/strict";
import { Objm } from "@nats-io/obj";
import { connect } from "@nats-io/transport-node";

const [url, bucket, name, mode] = process.argv.slice(2);
const { host, username, password } = new URL(url);
const connection = await connect({ servers: host, user: username, pass: password });
const store = await new Objm(connection).open(bucket, { check: true, allowBatched: mode === "batched" });
const content = (n) => new Uint8Array(100_000 * n).fill(n);
const has = async (object, n) => assert.ok(Buffer.from(await store.getBlob(object)).equals(content(n)), object);
const numbers = async () => (await store.info(`${name}@versions`)).headers.values("Version").map((line) => line.split(/[ =]/)[2]);

let last;
for (let n = 1; n <= 4; n++) {
  last = await store.putBlob({ name }, content(n));
}
const [oldest, second, newest] = await numbers();
assert.equal(newest, `${last.revision}`);
assert.equal((await store.list()).length, 1);
await assert.rejects(store.putBlob({ name }, content(1), { previousRevision: Number(second) }));
await has(`${name}@version=${second}`, 3);
await has(`${name}@version=${oldest}`, 2);
await store.putBlob({ name: `${name}@restore=${oldest}` }, null);
await has(name, 2);
await store.delete(`${name}@version=${second}`);
await store.update(name, { description: "no new version" });
assert.deepEqual(await numbers(), [newest, oldest]);
await store.link("link", await store.info(`${name}@version=${newest}`));
await has("link", 4);
await store.delete(name);
await has(`${name}@version=${oldest}`, 2);
await store.delete(`${name}@versions`);
await connection.close();
