/**
 * Prevents a program that runs in a worker from accessing the machine, the page
 * and the network. This guard catches only accidental access. Protection
 * against malicious programs comes from the page's Content Security Policy.
 *
 * @module
 */
import { installVirtualGlobals } from "@glomers/cluster/simulation";
import {
  type Functions,
  guardFunctions,
  guardValues,
  guardWeb,
  MESSAGES,
  navigatorPrototype,
  subtleCrypto,
  type VaryingProperties,
} from "@glomers/cluster/web-guard";

export { caught, start } from "@glomers/cluster/web-guard";

const functions: Functions = [
  ...subtleCrypto(undefined),
  [
    globalThis,
    "",
    "XMLHttpRequest WebTransport WebSocketStream postMessage",
    MESSAGES,
  ],
  [
    globalThis,
    "",
    "importScripts Notification requestAnimationFrame createImageBitmap FontFace " +
    "webkitRequestFileSystem webkitRequestFileSystemSync " +
    "webkitResolveLocalFileSystemURL webkitResolveLocalFileSystemSyncURL",
    undefined,
  ],
];

const values: VaryingProperties = [
  [globalThis, "", "fonts", undefined],
  [
    navigatorPrototype,
    "navigator.",
    "appVersion connection deviceMemory hid mediaCapabilities onLine " +
    "permissions platform serial serviceWorker storage storageBuckets usb " +
    "userAgent userAgentData",
    undefined,
  ],
];

/**
 * Installs the virtual globals and the guard. Call this once, after the worker
 * has saved references to the globals that it needs, because both replace them.
 */
export function install(): void {
  installVirtualGlobals();
  guardWeb();
  guardFunctions(functions);
  guardValues(values);
}
