//! A small library for writing Maelstrom nodes with threads.
//!
//! A node reads one JSON message per line from stdin and writes its own
//! messages to stdout. Each request is handled in its own thread, so a handler
//! may block while it waits for a reply.
//!
//! README.md has a summary of this library.

use serde::{Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, mpsc};
use std::{fmt, panic, process, thread};

pub use serde_json::{Value, json};
pub use std::time::Duration;

/// The time for which a [`Kv`] client waits for each reply.
const KV_TIMEOUT: Duration = Duration::from_secs(1);

/// Maelstrom's error codes.
///
/// After `TIMEOUT` or `CRASH`, the request may or may not have taken effect.
/// Every other code guarantees that the request had no effect.
pub mod code {
    pub const TIMEOUT: u32 = 0;
    pub const NODE_NOT_FOUND: u32 = 1;
    pub const NOT_SUPPORTED: u32 = 10;
    pub const TEMPORARILY_UNAVAILABLE: u32 = 11;
    pub const MALFORMED_REQUEST: u32 = 12;
    pub const CRASH: u32 = 13;
    pub const ABORT: u32 = 14;
    pub const KEY_DOES_NOT_EXIST: u32 = 20;
    pub const KEY_ALREADY_EXISTS: u32 = 21;
    pub const PRECONDITION_FAILED: u32 = 22;
    pub const TXN_CONFLICT: u32 = 30;
}

/// A failed request. A handler returns this error to reply with it.
#[derive(Clone, Debug)]
pub struct Error {
    /// One of the constants in [`code`].
    pub code: u32,
    pub text: String,
}

impl Error {
    pub fn new(code: u32, text: impl Into<String>) -> Self {
        let text = text.into();
        Self { code, text }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "{} (error {})", self.text, self.code)
    }
}

impl std::error::Error for Error {}

pub type Result<T = ()> = std::result::Result<T, Error>;

/// A message from a client, another node or a service.
#[derive(Clone, Debug)]
pub struct Message {
    pub src: String,
    pub dest: String,
    pub body: Value,
}

impl Message {
    /// Converts a field of the body. Use an `Option` if it may be missing.
    pub fn get<T: DeserializeOwned>(&self, field: &str) -> Result<T> {
        // The handler may already have had an effect, so the code is `CRASH`.
        T::deserialize(&self.body[field]).map_err(|error| {
            let text = format!("cannot read `{field}` in {}: {error}", self.body);
            Error::new(code::CRASH, text)
        })
    }

    /// Returns the `type` field of the body.
    pub fn kind(&self) -> &str {
        self.body["type"].as_str().expect("a body needs a type")
    }

    fn parse(line: &str) -> Self {
        let mut fields: Value = serde_json::from_str(line).expect("a message must be JSON");
        Self {
            src: fields["src"].as_str().expect("missing src").to_owned(),
            dest: fields["dest"].as_str().expect("missing dest").to_owned(),
            body: fields["body"].take(),
        }
    }
}

type Handler<S> = Box<dyn Fn(&Node<S>, &Message) -> Result + Send + Sync>;
type Task<S> = Box<dyn Fn(&Node<S>) -> Result + Send>;

/// The handlers, periodic tasks and initial state of a node.
pub struct Builder<S> {
    state: S,
    handlers: BTreeMap<String, Handler<S>>,
    periodic_tasks: Vec<(Duration, Task<S>)>,
}

impl<S: Send + 'static> Builder<S> {
    /// Registers the handler of a message type. A handler for `init` is
    /// optional and must not reply, because the library replies for it.
    pub fn on(
        mut self,
        kind: &str,
        handler: impl Fn(&Node<S>, &Message) -> Result + Send + Sync + 'static,
    ) -> Self {
        let previous = self.handlers.insert(kind.to_owned(), Box::new(handler));
        assert!(previous.is_none(), "`{kind}` already has a handler");
        self
    }

    /// Calls a task repeatedly, starting after `init`. The next interval begins
    /// when the task returns.
    pub fn every(
        mut self,
        interval: Duration,
        task: impl Fn(&Node<S>) -> Result + Send + 'static,
    ) -> Self {
        self.periodic_tasks.push((interval, Box::new(task)));
        self
    }

    /// Handles messages until stdin is closed.
    pub fn run(self) {
        exit_on_panic();
        let mut messages = io::stdin()
            .lines()
            .map(|line| line.expect("cannot read stdin"))
            .filter(|line| !line.trim().is_empty())
            .map(|line| Message::parse(&line));

        // A node cannot reply before it knows its name, so earlier messages
        // from other nodes are dropped.
        let Some(init) = messages.find(|message| message.kind() == "init") else {
            return;
        };
        let node = Node(Arc::new(Shared {
            id: init.get("node_id").expect("invalid init"),
            node_ids: init.get("node_ids").expect("invalid init"),
            state: Mutex::new(self.state),
            handlers: self.handlers,
            next_msg_id: AtomicU64::new(1),
            pending: Mutex::default(),
        }));

        // The scope waits for the running handlers after stdin is closed.
        thread::scope(|scope| {
            let node = &node;
            scope.spawn(move || node.initialize(&init, self.periodic_tasks));
            for message in messages {
                match message.body["in_reply_to"].as_u64() {
                    Some(msg_id) => node.deliver_reply(msg_id, message),
                    None => {
                        scope.spawn(move || node.handle(&message));
                    }
                }
            }
        });
    }
}

/// A member of the cluster, with a state of type `S`.
pub struct Node<S>(Arc<Shared<S>>);

struct Shared<S> {
    id: String,
    node_ids: Vec<String>,
    state: Mutex<S>,
    handlers: BTreeMap<String, Handler<S>>,
    next_msg_id: AtomicU64,
    /// The requests that are waiting for a reply, by `msg_id`.
    pending: Mutex<BTreeMap<u64, mpsc::Sender<Message>>>,
}

impl<S: Send + 'static> Node<S> {
    /// Begins the definition of a node with the given initial state.
    pub fn builder(state: S) -> Builder<S> {
        Builder {
            state,
            handlers: BTreeMap::new(),
            periodic_tasks: Vec::new(),
        }
    }

    /// Returns the name of this node.
    pub fn id(&self) -> &str {
        &self.0.id
    }

    /// Returns the names of all nodes, in the same order on every node.
    pub fn node_ids(&self) -> &[String] {
        &self.0.node_ids
    }

    /// Returns the names of the other nodes.
    pub fn peers(&self) -> Vec<String> {
        let others = self.node_ids().iter().filter(|id| *id != self.id());
        others.cloned().collect()
    }

    /// Locks the state. Drop the guard before waiting for a reply or locking
    /// the state again.
    pub fn state(&self) -> MutexGuard<'_, S> {
        self.0.state.lock().unwrap()
    }

    /// Sends a message without expecting a reply. The message may be lost.
    pub fn send(&self, dest: &str, body: Value) {
        assert!(body["type"].is_string(), "the body {body} needs a type");
        let line = format!(
            "{}\n",
            json!({"src": self.id(), "dest": dest, "body": body})
        );
        io::stdout()
            .write_all(line.as_bytes())
            .expect("cannot write to stdout");
    }

    /// Replies to a request. The default type is the request's type + `_ok`.
    /// A message from [`Node::send`] has no `msg_id`, so it gets no reply.
    pub fn reply(&self, request: &Message, mut body: Value) {
        let Some(msg_id) = request.body.get("msg_id") else {
            return;
        };
        if body.get("type").is_none() {
            body["type"] = json!(format!("{}_ok", request.kind()));
        }
        body["in_reply_to"] = msg_id.clone();
        self.send(&request.src, body);
    }

    /// Sends a request once and returns the reply. Fails if the reply is an
    /// error, or with [`code::TIMEOUT`] if no reply arrives in time.
    pub fn rpc(&self, dest: &str, mut body: Value, timeout: Duration) -> Result<Message> {
        let msg_id = self.0.next_msg_id.fetch_add(1, Ordering::Relaxed);
        let (sender, receiver) = mpsc::channel();
        self.0.pending.lock().unwrap().insert(msg_id, sender);
        body["msg_id"] = json!(msg_id);
        self.send(dest, body);

        let received = receiver.recv_timeout(timeout);
        self.0.pending.lock().unwrap().remove(&msg_id);
        let Ok(reply) = received else {
            let text = format!("{dest} did not reply in {timeout:?}");
            return Err(Error::new(code::TIMEOUT, text));
        };
        if reply.kind() == "error" {
            let text: Option<String> = reply.get("text")?;
            return Err(Error::new(reply.get("code")?, text.unwrap_or_default()));
        }
        Ok(reply)
    }

    /// Runs a task in a new thread and logs any error that it returns.
    pub fn spawn(&self, task: impl FnOnce(&Self) -> Result + Send + 'static) {
        let node = Self(Arc::clone(&self.0));
        thread::spawn(move || log_failure(task(&node)));
    }

    /// Returns a client of the service `seq-kv`, `lin-kv` or `lww-kv`.
    pub fn kv<'a>(&'a self, service: &'a str) -> Kv<'a, S> {
        Kv {
            node: self,
            service,
        }
    }

    fn initialize(&self, init: &Message, periodic_tasks: Vec<(Duration, Task<S>)>) {
        if let Some(handler) = self.0.handlers.get("init") {
            handler(self, init).expect("the init handler failed");
        }
        self.reply(init, json!({}));
        for (interval, task) in periodic_tasks {
            self.spawn(move |node| {
                loop {
                    thread::sleep(interval);
                    log_failure(task(node));
                }
            });
        }
    }

    fn handle(&self, request: &Message) {
        let kind = request.kind();
        let result = match self.0.handlers.get(kind) {
            Some(handler) => handler(self, request),
            None => {
                let text = format!("{} has no handler for {kind}", self.id());
                Err(Error::new(code::NOT_SUPPORTED, text))
            }
        };
        if let Err(error) = result {
            log(format!("{kind} from {} failed: {error}", request.src));
            let body = json!({"type": "error", "code": error.code, "text": error.text});
            self.reply(request, body);
        }
    }

    /// Passes a reply to the waiting thread. A reply is ignored if it is a
    /// duplicate or arrives after the timeout.
    fn deliver_reply(&self, msg_id: u64, reply: Message) {
        let mut pending = self.0.pending.lock().unwrap();
        if let Some(sender) = pending.remove(&msg_id) {
            // `rpc` needs the lock on `pending` before it drops the receiver.
            sender.send(reply).expect("the receiver must exist");
        }
    }
}

/// A client of a key-value service. Each method sends one request.
pub struct Kv<'a, S> {
    node: &'a Node<S>,
    service: &'a str,
}

impl<S: Send + 'static> Kv<'_, S> {
    /// Returns a key's value, or fails with [`code::KEY_DOES_NOT_EXIST`].
    pub fn read<T: DeserializeOwned>(&self, key: impl Serialize) -> Result<T> {
        self.rpc(json!({"type": "read", "key": key}))?.get("value")
    }

    /// Sets a key's value.
    pub fn write(&self, key: impl Serialize, value: impl Serialize) -> Result {
        self.rpc(json!({"type": "write", "key": key, "value": value}))?;
        Ok(())
    }

    /// Sets a key's value to `to` if it equals `from` (compare-and-set).
    ///
    /// Fails with [`code::PRECONDITION_FAILED`] if the value differs. If the key
    /// is missing, either creates it or fails with [`code::KEY_DOES_NOT_EXIST`].
    pub fn cas(
        &self,
        key: impl Serialize,
        from: impl Serialize,
        to: impl Serialize,
        create_if_not_exists: bool,
    ) -> Result {
        let mut body = json!({"type": "cas", "key": key, "from": from, "to": to});
        if create_if_not_exists {
            body["create_if_not_exists"] = json!(true);
        }
        self.rpc(body)?;
        Ok(())
    }

    fn rpc(&self, body: Value) -> Result<Message> {
        self.node.rpc(self.service, body, KV_TIMEOUT)
    }
}

fn log_failure(result: Result) {
    if let Err(error) = result {
        log(format!("A background task failed: {error}"));
    }
}

/// Logs a line with one system call. `eprintln!` makes one for each argument.
fn log(line: String) {
    eprint!("{}", line + "\n");
}

/// Makes a panic in any thread stop the node. By default, only the panicking
/// thread would stop, and the bug could go unnoticed.
fn exit_on_panic() {
    let print_panic = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        print_panic(info);
        process::exit(1);
    }));
}
