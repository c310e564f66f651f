/**
 * A table of the messages that each server sent and received, busiest first.
 *
 * @module
 */
import { useMemo } from "preact/hooks";
import { loadsOf } from "./traffic.ts";
import { type TabProps } from "../report/actions.ts";
import { count, rate } from "../ui/number_format.ts";

export function Load({ run }: TabProps) {
  const { messages } = run;
  const loads = useMemo(() => messages && loadsOf(run, messages), [run]);
  if (loads === undefined || messages === undefined || loads.length === 0) {
    return <p class="grey">The run has no journal of its messages.</p>;
  }
  const nodes = loads.filter(({ isService }) => !isService);
  const average = nodes.reduce((sum, load) => sum + load.perSecond, 0) /
    nodes.length;
  const [busiest] = nodes;
  const maxShare = Math.max(...loads.map(({ share }) => share));
  return (
    <>
      {nodes.length > 1 && average > 0 && (
        <p class="said">
          {busiest.name} is the busiest node: {rate(busiest.perSecond)},{" "}
          {+(busiest.perSecond / average).toPrecision(2)} times the average.
        </p>
      )}
      <table>
        <caption class="unseen">Messages by node</caption>
        <thead>
          <tr>
            <th scope="col">node</th>
            <th scope="col" class="number">sent</th>
            <th scope="col" class="number">received</th>
            <th scope="col" class="number">clients'</th>
            <th scope="col" class="number">a second</th>
            <th scope="col">share of all</th>
          </tr>
        </thead>
        <tbody>
          {loads.map((load) => (
            <tr key={load.name}>
              <th scope="row">
                {load.name}
                {load.isService && <span class="grey">, a service</span>}
              </th>
              <td class="number">{count(load.sent)}</td>
              <td class="number">{count(load.received)}</td>
              <td class="number">{count(load.withClients)}</td>
              <td class="number">{rate(load.perSecond)}</td>
              <td>
                <span class="load-share">
                  <i
                    style={{ width: `${load.share / (maxShare || 1) * 100}%` }}
                  />
                </span>{" "}
                {(load.share * 100).toFixed(1)}%
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="grey small">
        Sent and received: to and from other servers; what is lost counts as
        sent only, what arrives twice is received twice.
        {messages.sampling > 1 &&
          ` Estimated: one in ${messages.sampling} of these was kept.`}
      </p>
    </>
  );
}
