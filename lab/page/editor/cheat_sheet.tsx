/**
 * A collapsible summary of the node API, shown below the editor.
 *
 * @module
 */

const calls: readonly (readonly [call: string, does: string])[] = [
  [
    'const gossip = message("gossip", { value: json }, {})',
    "declares the fields of a request and of its reply",
  ],
  [
    "node.on(gossip, (body, { src }) => reply)",
    "registers a handler for this type of request",
  ],
  [
    "node.send(to, gossip({ value }))",
    "sends a message once; node.peers lists the other nodes",
  ],
  [
    "await node.rpc(to, gossip({ value }), { timeout: ms })",
    "returns the reply, or throws on an error or a timeout",
  ],
  ["node.every(ms, task)", "runs a function periodically"],
  ["node.after(ms, task)", "runs a function once, after a delay"],
  ["node.log(text)", "logs a line, which appears below the program"],
  [
    "await node.linKv.read(key), .write(key, value), .cas(key, from, to)",
    "accesses a shared key-value store that survives node kills",
  ],
];

export function CheatSheet() {
  return (
    <details class="crib rest">
      <summary>
        <code>node</code> API reference
      </summary>
      {calls.map(([call, description]) => (
        <p key={call}>
          <code>{call}</code> <span class="soft">{description}</span>
        </p>
      ))}
    </details>
  );
}
