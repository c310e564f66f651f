/**
 * Finds text whose contrast is below level AA of WCAG 2.
 *
 * @module
 */
import { type Page } from "playwright-core";

/**
 * Returns one line for each text with too little contrast against its
 * background. Text in images is not checked.
 */
export const findLowContrastText = (page: Page): Promise<string[]> =>
  page.evaluate(LOOK);

/**
 * The script that runs in the page. It requires a ratio of 4.5, or 3 for large
 * text.
 */
const LOOK = `(() => {
  // A background that is still fading does not have its final color.
  for (const animation of document.getAnimations()) {
    if (animation instanceof CSSTransition) animation.finish();
  }
  const canvas = new OffscreenCanvas(1, 1);
  const pen = canvas.getContext("2d", { willReadFrequently: true });
  const paint = (colors) => {
    pen.clearRect(0, 0, 1, 1);
    for (const color of colors) {
      pen.fillStyle = color;
      pen.fillRect(0, 0, 1, 1);
    }
    return [...pen.getImageData(0, 0, 1, 1).data].slice(0, 3);
  };
  const luminance = (rgb) => {
    const [r, g, b] = rgb.map((it) => it / 255).map((it) =>
      it <= 0.04045 ? it / 12.92 : ((it + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const found = new Set();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { data, parentElement: element } = texts.currentNode;
    if (data.trim() === "" || element.closest("script, style, svg, noscript")) continue;
    if (!element.checkVisibility({ visibilityProperty: true })) continue;
    const style = getComputedStyle(element);
    const grounds = [];
    for (let it = element; it; it = it.parentElement) {
      grounds.unshift(getComputedStyle(it).backgroundColor);
    }
    const page = getComputedStyle(document.body).backgroundColor;
    const [low, high] = [paint([page, ...grounds]), paint([page, ...grounds, style.color])]
      .map(luminance).sort((a, b) => a - b);
    const size = parseFloat(style.fontSize);
    const isLarge = size >= 24 || (size >= 18.66 && style.fontWeight >= 700);
    const ratio = (high + 0.05) / (low + 0.05);
    if (ratio < (isLarge ? 3 : 4.5)) {
      found.add(data.trim().slice(0, 40) + ": " + ratio.toFixed(1));
    }
  }
  return [...found];
})()`;
