/**
 * What a program can do with its node, in a few folded lines.
 *
 * @module
 */

const calls: readonly (readonly [call: string, does: string])[] = [
  [
    'const news = message("news", { value: json }, {})',
    "declares a request: its fields, and those of its answer",
  ],
  ["node.on(news, (body, { src }) => answer)", "handles it"],
  ["node.send(to, news({ value }))", "sends once; node.peers are the others"],
  [
    "await node.rpc(to, news({ value }), { timeout: ms })",
    "gives the answer, or throws",
  ],
  ["node.every(ms, task)", "runs a function again and again"],
  ["node.after(ms, task)", "runs it once, later"],
  ["node.log(text)", "writes a line, shown below the program"],
  [
    "await node.linKv.read(key), .write(key, value), .cas(key, from, to)",
    "use a shared store that outlives kills",
  ],
];

export function Crib() {
  return (
    <details class="crib rest">
      <summary>
        What <code>node</code> offers
      </summary>
      {calls.map(([call, does]) => (
        <p key={call}>
          <code>{call}</code> <span class="soft">{does}</span>
        </p>
      ))}
    </details>
  );
}
