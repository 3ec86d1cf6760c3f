/** DOM helpers. Strings become text nodes and are never parsed as HTML. */

export type Child = Node | string;

/** Creates an element: `h('button', { class: 'x' }, 'text')`. */
export function h<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Readonly<Record<string, string>> = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Name] {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  element.append(...children);
  return element;
}

/** Creates an SVG element: `svg('circle', { r: 3 })`. */
export function svg(
  name: keyof SVGElementTagNameMap,
  attributes: Readonly<Record<string, string | number>> = {},
  ...children: readonly Child[]
): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, String(value));
  element.append(...children);
  return element;
}

export function button(label: string, title: string, onClick: () => void): HTMLButtonElement {
  const element = h('button', { type: 'button', title }, label);
  element.addEventListener('click', onClick);
  return element;
}

/** Creates a `dt` and `dd` pair. */
export function term(name: string, ...content: readonly Child[]): HTMLElement[] {
  return [h('dt', {}, name), h('dd', {}, ...content)];
}

/** Renders the parts of a hint that are in backticks as code. */
export function withInlineCode(text: string): Child[] {
  return text
    .split(/`([^`]+)`/)
    .map((part, index) => (index % 2 === 0 ? part : h('code', {}, part)));
}

/**
 * Makes the children of `parent` equal to `children`. It keeps existing nodes where it can, so that
 * the focus, selected text and scroll positions survive. Nodes must not have event listeners.
 */
export function patch(parent: Element, children: readonly Node[]): void {
  for (const [index, next] of children.entries()) {
    const old = parent.childNodes[index];
    if (old === undefined) parent.append(next);
    else if (old instanceof Element && next instanceof Element && old.tagName === next.tagName) {
      for (const name of old.getAttributeNames()) {
        if (!next.hasAttribute(name)) old.removeAttribute(name);
      }
      for (const { name, value } of next.attributes) {
        if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      }
      patch(old, [...next.childNodes]);
    } else if (!old.isEqualNode(next)) old.replaceWith(next);
  }
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
}
