/** Detects whether the user has a mouse rather than a touch screen. @module */
export const hasMouse = (): boolean => matchMedia("(hover: hover)").matches;
