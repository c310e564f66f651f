/**
 * The entry point of a report page. It unpacks the embedded run and renders it.
 *
 * @module
 */
import "@glomers/bundles/older-engines";
import { Component, type ComponentChildren, render } from "preact";
import { unpack } from "@glomers/analysis";
import { Report } from "./viewer.tsx";

/** Shows an error message in place of a report that cannot be displayed. */
function ErrorPage({ error }: { readonly error: unknown }) {
  return (
    <div class="broken" role="alert">
      <h1>This report can't be read.</h1>
      <p>
        The file is damaged or incomplete:{" "}
        {error instanceof Error ? error.message : String(error)}
      </p>
      <p>
        To regenerate the report, run{" "}
        <code>glomers report FOLDER</code>, where FOLDER is the run's folder
        under store/. If the error persists, this browser may be too old.
      </p>
    </div>
  );
}

/** Catches rendering errors and shows a message instead of a blank page. */
class ErrorBoundary
  extends Component<{ readonly children: ComponentChildren }> {
  override state: { readonly error?: unknown } = {};

  override componentDidCatch(error: unknown): void {
    console.error(error);
    this.setState({ error: error ?? "unknown error" });
  }

  override render() {
    const { error } = this.state;
    return error === undefined
      ? this.props.children
      : <ErrorPage error={error} />;
  }
}

const page = document.getElementById("page");
if (page !== null) {
  const show = (content: ComponentChildren) => {
    page.replaceChildren();
    render(content, page);
  };
  try {
    const run = await unpack(document.getElementById("run")?.textContent ?? "");
    show(
      <ErrorBoundary>
        <Report run={run} />
      </ErrorBoundary>,
    );
  } catch (error) {
    show(<ErrorPage error={error} />);
  }
}
