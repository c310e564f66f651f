//! Solves stage 4, to test the library's key-value client and error codes.

use maelstrom::{code, json, Message, Node, Result};

#[derive(Default)]
struct State {
    barriers: u64,
}

fn main() {
    Node::builder(State::default())
        .on("add", handle_add)
        .on("read", handle_read)
        .run();
}

fn read_total(node: &Node<State>) -> Result<i64> {
    match node.kv("seq-kv").read("total") {
        Err(error) if error.code == code::KEY_DOES_NOT_EXIST => Ok(0),
        result => result,
    }
}

fn handle_add(node: &Node<State>, request: &Message) -> Result {
    let delta: i64 = request.get("delta")?;
    loop {
        let total = read_total(node)?;
        match node.kv("seq-kv").cas("total", total, total + delta, true) {
            Ok(()) => break,
            Err(error) if error.code == code::PRECONDITION_FAILED => continue,
            Err(error) => return Err(error),
        }
    }
    node.reply(request, json!({}));
    Ok(())
}

fn handle_read(node: &Node<State>, request: &Message) -> Result {
    let barrier = {
        let mut state = node.state();
        state.barriers += 1;
        state.barriers
    };
    // Writing a new value prevents the next read from being stale.
    node.kv("seq-kv").write(node.id(), barrier)?;
    node.reply(request, json!({"value": read_total(node)?}));
    Ok(())
}
