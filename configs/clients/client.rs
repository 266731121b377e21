// A client program for schism, see docs/clients.md. Change its first part for your database.
use serde_json::{json, Value};
use std::error::Error;
use std::io::{stdin, BufRead};

// CHANGE from here. This example speaks to the store that comes with schism.
struct Db {
    agent: ureq::Agent,
    url: String,
}

/// Returns an error if the node cannot be reached.
fn connect(address: &str) -> Result<Db, Box<dyn Error>> {
    let agent = ureq::agent();
    agent.get(&format!("http://{address}/status")).call()?.into_string()?;
    Ok(Db { agent, url: format!("http://{address}/v1/op") })
}

/// Creates tables, queues or topics. This store needs none.
fn setup(_: &Db) -> Result<(), Box<dyn Error>> {
    Ok(())
}

/// Answers ok if it took effect, fail if the database refused it. Returns all other errors.
fn execute(db: &Db, f: &str, key: &Value, value: &Value) -> Result<Value, Box<dyn Error>> {
    let op = match f {
        "read" => "get",
        "write" => "put",
        "enqueue" => "append",
        "dequeue" => "pop",
        same => same, // cas, append, add
    };
    let mut body = json!({"op": op, "key": key});
    if f == "cas" {
        body["from"] = value[0].clone();
        body["to"] = value[1].clone();
    } else if !value.is_null() {
        body["value"] = value.clone();
    }
    let response = match db.agent.post(&db.url).send_string(&body.to_string()) {
        Err(ureq::Error::Status(_, response)) => response,
        other => other?,
    };
    let refused = response.status() < 500; // the store says that it did nothing
    let answer: Value = serde_json::from_str(&response.into_string()?)?;
    if answer["ok"] == true {
        return Ok(json!({"type": "ok", "value": answer["value"]}));
    }
    Ok(json!({"type": if refused { "fail" } else { "info" }, "error": answer["error"]}))
}

// KEEP the rest. It reads the requests of schism, and writes the answers.
fn answer(db: &mut Option<Db>, request: &Value) -> Result<Value, Box<dyn Error>> {
    let f = request["f"].as_str().ok_or("a request without f")?;
    if f == "open" {
        *db = Some(connect(&std::env::var("SCHISM_ADDR")?)?);
        return Ok(json!({"type": "ok"}));
    }
    let db = db.as_ref().ok_or("not connected")?;
    if f == "setup" {
        setup(db)?;
        return Ok(json!({"type": "ok"}));
    }
    execute(db, f, &request["key"], &request["value"])
}

fn main() -> Result<(), Box<dyn Error>> {
    let mut db = None;
    for line in stdin().lock().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        let mut reply = answer(&mut db, &request).unwrap_or_else(|e| {
            // schism repeats open and setup. An operation may have happened.
            let kind = if request["f"] == "open" || request["f"] == "setup" { "fail" } else { "info" };
            json!({"type": kind, "error": e.to_string()})
        });
        if reply["type"] == "info" {
            db = None; // this closes the connection, and schism sends open again
            reply["reopen"] = json!(true);
        }
        reply["id"] = request["id"].clone();
        println!("{reply}");
    }
    Ok(())
}
