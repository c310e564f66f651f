/** Whether one clicks, or taps. @module */
export const hasMouse = (): boolean => matchMedia("(hover: hover)").matches;
