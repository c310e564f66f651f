/**
 * The modal dialogs of the exercise screen.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

interface DialogProps {
  readonly title: string;
  /** Whether the dialog is wide enough for source code. */
  readonly isWide?: boolean;
  readonly close: () => void;
  readonly children: ComponentChildren;
}

/** Renders a modal dialog, which the Escape key closes. */
export function Dialog({ title, isWide, close, children }: DialogProps) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.addEventListener("close", close);
    return () => {
      // Remove the listener first, or it would close a dialog that follows.
      dialog?.removeEventListener("close", close);
      // Closing the dialog returns the focus to the button that opened it.
      dialog?.close();
    };
  }, []);
  return (
    <dialog
      ref={ref}
      class={`exercise-dialog ${isWide ? "for-code" : ""}`}
      aria-label={title}
    >
      <h2>{title}</h2>
      {children}
    </dialog>
  );
}

interface ConfirmationProps extends DialogProps {
  /** The label of the button that confirms. */
  readonly action: string;
  readonly confirm: () => void;
}

/** Asks the user to confirm an action. Cancel has the initial focus. */
export function Confirmation(props: ConfirmationProps) {
  const { title, action, confirm, close, children } = props;
  return (
    <Dialog title={title} close={close}>
      <p>{children}</p>
      <footer>
        <button type="button" class="do outlined" onClick={close}>
          Cancel
        </button>
        <button type="button" class="do" onClick={confirm}>{action}</button>
      </footer>
    </Dialog>
  );
}
