//! Solves stage 3c, to test the library's timers, RPCs and timeouts.

use maelstrom::{json, Message, Node, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const RESEND_INTERVAL: Duration = Duration::from_millis(500);
const TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Default)]
struct State {
    values: BTreeSet<i64>,
    unacknowledged: BTreeMap<String, BTreeSet<i64>>,
}

fn main() {
    Node::builder(State::default())
        .on("topology", |node, request| {
            node.reply(request, json!({}));
            Ok(())
        })
        .on("broadcast", handle_broadcast)
        .on("gossip", handle_gossip)
        .on("read", handle_read)
        .every(RESEND_INTERVAL, resend)
        .run();
}

fn handle_broadcast(node: &Node<State>, request: &Message) -> Result {
    let value = request.get("message")?;
    let mut state = node.state();
    state.values.insert(value);
    for peer in node.peers() {
        state.unacknowledged.entry(peer).or_default().insert(value);
    }
    node.reply(request, json!({}));
    Ok(())
}

fn handle_gossip(node: &Node<State>, request: &Message) -> Result {
    let values: Vec<i64> = request.get("values")?;
    node.state().values.extend(values);
    node.reply(request, json!({}));
    Ok(())
}

fn handle_read(node: &Node<State>, request: &Message) -> Result {
    node.reply(request, json!({"messages": node.state().values}));
    Ok(())
}

fn resend(node: &Node<State>) -> Result {
    let batches = node.state().unacknowledged.clone();
    for (peer, batch) in batches {
        if batch.is_empty() {
            continue;
        }
        node.spawn(move |node| {
            node.rpc(&peer, json!({"type": "gossip", "values": batch}), TIMEOUT)?;
            let mut state = node.state();
            let remaining = state.unacknowledged.entry(peer).or_default();
            remaining.retain(|value| !batch.contains(value));
            Ok(())
        });
    }
    Ok(())
}
