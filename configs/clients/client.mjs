// A client program for schism, see docs/clients.md. Change its first part for your database.
import readline from "node:readline";

// CHANGE from here. This example speaks to the store that comes with schism.
const OPS = {read: "get", write: "put", cas: "cas", append: "append", add: "add", enqueue: "append", dequeue: "pop"};

/** Connects to a node, or throws an error. After an unknown outcome, the result's close() is called. */
async function connect(address) {
  await (await fetch(`http://${address}/status`)).text();
  return {url: `http://${address}/v1/op`, close() {}}; // fetch closes broken connections by itself
}

/** Creates tables, queues or topics. This store needs none. */
async function setup(db) {}

/** Returns ok if it took effect, fail if the database refused it. Throws all other errors. */
async function execute(db, f, key, value) {
  const body = {op: OPS[f], key};
  if (f === "cas") [body.from, body.to] = value;
  else if (value !== null) body.value = value;
  const response = await fetch(db.url, {method: "POST", body: JSON.stringify(body)});
  const answer = await response.json();
  if (answer.ok) return {type: "ok", value: answer.value ?? null};
  const refused = response.status < 500; // the store says that it did nothing
  return {type: refused ? "fail" : "info", error: answer.error};
}

// KEEP the rest. It reads the requests of schism, and writes the answers.
let db;
const close = async () => db.close(); // if this fails, schism starts another program
for await (const line of readline.createInterface({input: process.stdin})) {
  const {id, f, key, value} = JSON.parse(line);
  let answer = {type: "ok"};
  try {
    if (f === "open") db = await connect(process.env.SCHISM_ADDR);
    else if (f === "setup") await setup(db);
    else answer = await execute(db, f, key, value);
  } catch (e) {
    // schism repeats open and setup. An operation may have happened.
    answer = {type: f === "open" || f === "setup" ? "fail" : "info", error: String(e.cause ?? e)};
  }
  if (answer.type === "info") answer.reopen = await close().then(() => true, () => false);
  console.log(JSON.stringify({id, ...answer}));
}
