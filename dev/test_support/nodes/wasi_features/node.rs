// A unique-ids node that uses the feature named by its first argument.
use std::time::Duration;

fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = line.split(&format!("\"{name}\":")).nth(1).unwrap();
    rest.split([',', '}']).next().unwrap()
}

fn use_feature(name: &str) {
    match name {
        "sleep" => std::thread::sleep(Duration::from_millis(3)),
        "thread" => std::thread::spawn(|| {}).join().unwrap(),
        "pid" => eprintln!("{}", std::process::id()),
        "subprocess" => drop(std::process::Command::new("date").output().unwrap()),
        "socket" => drop(std::net::TcpListener::bind("127.0.0.1:0").unwrap()),
        _ => panic!("a bug of the node"),
    }
}

fn main() {
    let feature = std::env::args().nth(1).unwrap();
    for (count, line) in std::io::stdin().lines().map(Result::unwrap).enumerate() {
        use_feature(&feature);
        let node = field(&line, "dest");
        let client = field(&line, "src");
        let kind = field(&line, "type").trim_matches('"');
        let request = field(&line, "msg_id");
        println!(
            r#"{{"src":{node},"dest":{client},"body":{{"type":"{kind}_ok","in_reply_to":{request},"id":[{node},{count}]}}}}"#
        );
    }
}
